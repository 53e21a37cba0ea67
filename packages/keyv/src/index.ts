export { KeyvCoterie, type KeyvCoterieOptions } from "./keyv-coterie.ts";
