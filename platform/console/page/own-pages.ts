import type { ConsolePage } from './extension.d.ts';

// For a system that has pages of its own, the bundler puts their file in the place of this one.
export default [] as ConsolePage[];
