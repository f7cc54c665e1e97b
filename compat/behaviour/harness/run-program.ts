import { Launched } from '@tradewind/host/launch.ts';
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
  const { code, out, err } = await new Launched(program, args, { env: cleanEnvironment(variables) }).ended;
  return { code: code ?? -1, out: out.trim(), err: err.trim() };
}
