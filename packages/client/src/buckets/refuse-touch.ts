import { CoterieError } from "../coterie-error.ts";

/** Gives a class a `touch` that says what to do instead. It is not in the type, so the compiler still refuses calls. */
export function refuseTouch({ prototype }: { prototype: object }, advice: string): void {
  async function touch(this: { readonly name: string }): Promise<never> {
    throw new CoterieError("INVALID", `touch needs an lww bucket, and "${this.name}" ${advice}`);
  }
  Object.defineProperty(prototype, "touch", { value: touch, writable: true, configurable: true });
}
