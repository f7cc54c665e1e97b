import path from 'node:path';
import type { Side } from './turns.ts';

/**
 * Builds a side (one contestant of a benchmark) from a program.
 * @param file the program's path, relative to bench/
 */
export const side = (file: string): Side => ({ program: path.join(import.meta.dirname, '..', file) });
