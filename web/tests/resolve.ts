// Lets Node.js run the tests and the sources as they are. Like Vite, it accepts imports without ".ts".
import { registerHooks } from "node:module";
import { extname } from "node:path";

registerHooks({
  resolve(specifier, context, nextResolve) {
    const lacksExtension = specifier.startsWith(".") && extname(specifier) === "";
    return nextResolve(lacksExtension ? `${specifier}.ts` : specifier, context);
  },
});
