export { orderedStoreContract } from "./store/ordered-store-contract.ts";
