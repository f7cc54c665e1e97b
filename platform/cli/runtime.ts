import { registerHooks } from 'node:module';
import { runCommandLine } from './run.ts';

// The entry point of the command `tradewind` in the package tradewind-runtime, which has no shop and no tools.
const OWN_CODE = new URL('../../', import.meta.url).href;

registerHooks({
  resolve(specifier, context, nextResolve) {
    try {
      return nextResolve(specifier, context);
    } catch (cause) {
      const [, name] = /^((?:@[\w-]+\/)?[\w-]+)(?:\/[\w-]+)?$/.exec(specifier) ?? [];
      if (!context.parentURL?.startsWith(OWN_CODE) || name === undefined) throw cause;
      const advice = 'see "A lean installation" in docs/operate/serve.md of the package tradewind';
      throw new Error(`this needs ${name}, which tradewind-runtime leaves out: ${advice}`, { cause });
    }
  },
});

await runCommandLine({
  system: { name: '', file: '' },
  commands: [],
  lacks: [
    'new',
    'start',
    'local',
    'test',
    'simulate',
    'rehearse',
    'programs',
    'generate',
    'cluster',
    'deploy',
    'images',
    'move',
    'backup',
    'restore',
    'mcp',
  ],
});
