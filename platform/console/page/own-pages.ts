import type { ConsolePage } from './extension.d.ts';

// For a system that has its own pages, the bundler substitutes their file for this one.
export default [] as ConsolePage[];
