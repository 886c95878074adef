import { defineConfig } from "vite";

// In development the page comes from Vite and everything else from a node of a herd:
// NODE=http://10.1.2.11:8080 npm run dev
const node = process.env["NODE"] ?? "http://127.0.0.1:8080";

export default defineConfig({
  // Relative, so that the page works below whatever path a proxy puts before /ui/.
  base: "./",
  build: {
    outDir: "../build/web",
    emptyOutDir: true,
    target: "es2022",
    // The first browsers with light-dark(). Its substitute for older ones gives the dark log pane the light theme's colors.
    cssTarget: ["chrome123", "firefox120", "safari17.5"],
    modulePreload: { polyfill: false },
    // Nothing is inlined as data: URLs; the page's Content-Security-Policy need not allow them.
    assetsInlineLimit: 0,
    reportCompressedSize: false,
  },
  server: {
    // Where the proxy below leaves Vite's own WebSocket alone.
    hmr: { path: "/@hmr" },
    proxy: {
      "^/(?!ui/|src/|node_modules/|@)": {
        target: node,
        changeOrigin: true,
        ws: true,
        // An agent takes a browser's requests from its own pages only.
        headers: { origin: node },
      },
    },
  },
});
