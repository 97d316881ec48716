// Records which public members and parameters of the package the driver uses. The list comes from
// the package's type declarations. Calls from within the package do not count.
import { fileURLToPath } from "node:url";
import * as original from "gamutdb";
import ts from "typescript";

export const unused = new Set();
export const gamutdb = { ...original };

const declarations = fileURLToPath(import.meta.resolve("gamutdb")).replace(/js$/, "d.ts");
const program = ts.createProgram([declarations], {
  module: ts.ModuleKind.NodeNext,
  lib: ["lib.es2022.d.ts"],
  types: [],
});
const checker = program.getTypeChecker();

function isOwn(symbol) {
  return symbol.declarations?.some(
    (each) => !program.isSourceFileDefaultLibrary(each.getSourceFile()),
  );
}

/** Returns a test for each parameter, and for each property of an options object. */
function parameterTests(label, declaration) {
  return declaration.parameters.flatMap((parameter, i) => {
    const name = parameter.name.getText();
    const type = checker.getTypeAtLocation(parameter).getNonNullableType();
    const options = type
      .getProperties()
      .filter((each) => isOwn(each) && ts.isPropertySignature(each.declarations[0]));
    return [
      [`${label}(${name})`, (passed) => passed[i] !== undefined],
      ...options.map((each) => [
        `${label}(${name}.${each.name})`,
        (passed) => passed[i]?.[each.name] !== undefined,
      ]),
    ];
  });
}

function recording(label, declaration, target) {
  const overloads = checker.getSymbolAtLocation(declaration.name)?.declarations ?? [declaration];
  if (declaration !== overloads[0]) return target;
  const tests = [[label, () => true], ...overloads.flatMap((each) => parameterTests(label, each))];
  for (const [name] of tests) unused.add(name);
  return function (...passed) {
    for (const [name, test] of tests) {
      if (
        unused.has(name) &&
        test(passed) &&
        !new Error().stack.split("\n")[2].includes("node_modules")
      ) {
        unused.delete(name);
      }
    }
    return target.apply(this, passed);
  };
}

for (const alias of checker.getExportsOfModule(
  checker.getSymbolAtLocation(program.getSourceFile(declarations)),
)) {
  const { name } = alias;
  const [declaration] = checker.getAliasedSymbol(alias).declarations;
  if (ts.isFunctionDeclaration(declaration))
    gamutdb[name] = recording(name, declaration, original[name]);
  for (const member of ts.isClassDeclaration(declaration) ? declaration.members : []) {
    const kind = ts.isMethodDeclaration(member) ? "value" : ts.isGetAccessor(member) && "get";
    const flags = ts.getCombinedModifierFlags(member);
    if (!kind || flags & ts.ModifierFlags.Private) continue;
    const owner = flags & ts.ModifierFlags.Static ? original[name] : original[name].prototype;
    const key = ts.isComputedPropertyName(member.name)
      ? Symbol[member.name.expression.name.text]
      : member.name.text;
    const target = Object.getOwnPropertyDescriptor(owner, key)[kind];
    Object.defineProperty(owner, key, {
      [kind]: recording(`${name}.${String(key)}`, member, target),
    });
  }
}
