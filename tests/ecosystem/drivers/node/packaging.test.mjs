// Loads the installed package in the tools that applications use. See .ci/clients.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { copyFileSync, mkdirSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { test } from "node:test";
import * as imported from "gamutdb";

const DIRECTORY = new URL("packaging/", import.meta.url);
const FIXTURE = `
const gamut = new TestDatabase();
beforeAll(() => gamut.start(), 120_000);
afterEach(() => gamut.reset());
afterAll(() => gamut.stop(), 60_000);
test.each([1, 2])("the database is empty in test %d", async () => {
  const table = await gamut.db.createTable("t");
  await table.put([1, new Date(0)], { n: [1] });
  expect((await table.get([1, new Date(0)])).value).toEqual({ n: [1] });
  await expect(gamut.db.createTable("t")).rejects.toBeInstanceOf(RejectedError);
}, 60_000);`;

mkdirSync(DIRECTORY, { recursive: true });
const write = (name, text) => writeFileSync(new URL(name, DIRECTORY), text);
write("package.json", "{}");

function run(command, ...options) {
  const program = command === "node" ? command : `../node_modules/.bin/${command}`;
  const env = { ...process.env, NODE_TEST_CONTEXT: undefined };
  const { status, stdout, stderr } = spawnSync(program, options, { cwd: DIRECTORY, env });
  assert.equal(status, 0, `${stdout}${stderr}`);
}

test("require and import return the same classes", () => {
  const required = createRequire(import.meta.url)("gamutdb");
  assert.ok(required.GamutError);
  for (const name of Object.keys(required)) assert.equal(imported[name], required[name], name);
});

for (const [file, ...settings] of [
  ["typed.ts", "commonjs"],
  ["typed.ts", "node16"],
  ["typed.mts", "nodenext"],
  ["typed.ts", "esnext", "--moduleResolution", "bundler"],
]) {
  test(`the types work with module ${settings[0]}`, () => {
    copyFileSync(new URL("typed.ts", import.meta.url), new URL(file, DIRECTORY));
    const options = [
      "--noEmit",
      "--strict",
      "--target",
      "es2022",
      "--lib",
      "es2022",
      "--types",
      "node",
    ];
    run("tsc", ...options, "--module", ...settings, file);
  });
}

test("the package can be bundled into an ES module", () => {
  write("main.mjs", 'import { connect } from "gamutdb"; await connect("127.0.0.1:1").close();');
  run("esbuild", "main.mjs", "--bundle", "--platform=node", "--format=esm", "--outfile=bundle.mjs");
  run("node", "bundle.mjs");
});

test("the fixture works in Jest with its defaults", () => {
  const imports =
    'const { RejectedError } = require("gamutdb"), { TestDatabase } = require("gamutdb/testing");';
  write("jest.test.js", imports + FIXTURE);
  run("jest", "jest.test.js");
});

test("the fixture works in Vitest", () => {
  const imports =
    'import { RejectedError } from "gamutdb"; import { TestDatabase } from "gamutdb/testing";';
  write("vitest.test.mjs", imports + FIXTURE);
  run("vitest", "run", "--globals", "vitest.test.mjs");
});
