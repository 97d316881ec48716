// Tests of what only the TypeScript client has. See ../../client_test.py for the shared behavior.
import assert from "node:assert/strict";
import { test } from "node:test";
import { ExactNumber } from "gamutdb";

test("arithmetic with an exact number throws instead of concatenating or rounding", () => {
  const balance = new ExactNumber("100.30000000000000004");
  assert.throws(() => balance + 10, TypeError);
  assert.throws(() => balance - 10, TypeError);
  assert.throws(() => balance < 10, TypeError);
  assert.equal(`${balance}`, "100.30000000000000004");
});
