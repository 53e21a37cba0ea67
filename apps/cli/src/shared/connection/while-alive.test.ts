import type { UnaryResult } from "@coterie/transport-grpc/client";
import { create, ErrorSchema } from "@coterie/wire";
import { expect, test } from "vitest";
import { whileAlive } from "./while-alive.ts";

const failed = (isSilent: boolean) =>
  ({ type: "failed", error: create(ErrorSchema), isSilent }) as UnaryResult<never>;

test("a call goes on for as long as its node answers, also with an error", async () => {
  let probes = 0;
  let end: (result: UnaryResult<string>) => void;
  const call = new Promise<UnaryResult<string>>((resolve) => {
    end = resolve;
  });
  const probe = async (): Promise<UnaryResult<never>> => {
    if (++probes === 5) end({ type: "ok", response: "page" });
    return failed(false);
  };
  expect(await whileAlive(call, probe, 1)).toEqual({ type: "ok", response: "page" });
});

test("a call ends when its node is silent", async () => {
  const never = new Promise<never>(() => {});
  expect(await whileAlive(never, async () => failed(true), 1)).toMatchObject({ isSilent: true });
});
