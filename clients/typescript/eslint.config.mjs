import js from "@eslint/js";
import { defineConfig } from "eslint/config";
import ts from "typescript-eslint";

// typescript-eslint requires the compiler API of TypeScript 6, so package.json installs it as
// `typescript`. The `tsc` command is that of TypeScript 7.
export default defineConfig(js.configs.recommended, ts.configs.recommendedTypeChecked, {
  languageOptions: { parserOptions: { projectService: true } },
});
