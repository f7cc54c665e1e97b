import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { compileCacheFolder } from './scratch.ts';

/**
 * Builds a clean environment, so that settings of the caller's shell, such as TOPOLOGY or PORT, do not reach the
 * programs under test.
 */
export function cleanEnvironment(variables: Record<string, string>): NodeJS.ProcessEnv {
  return { PATH: process.env.PATH, NODE_COMPILE_CACHE: compileCacheFolder(), ...variables };
}

/** Runs a program to its end. @returns its exit code, and its trimmed output */
export async function runProgram(program: string, args: string[], variables: Record<string, string> = {}) {
  const child = spawn(program, args, { env: cleanEnvironment(variables), stdio: ['ignore', 'pipe', 'pipe'] });
  const [out, err] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')]);
  return { code: child.exitCode ?? -1, out: out.trim(), err: err.trim() };
}
