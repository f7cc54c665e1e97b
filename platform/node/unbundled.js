// @ts-check
// The package's entry imports this first. In a bundle, the modules after it would fail with messages that name no cure.
if (!String(import.meta.url).endsWith('/platform/node/unbundled.js'))
  throw new Error(
    "tradewind cannot run from a bundle. Keep it out: add serverExternalPackages: ['tradewind'] for Next.js, or external: ['tradewind'] for other bundlers",
  );
