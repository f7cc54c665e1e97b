import { cpus } from 'node:os';

/** @returns a function that gives the machine's idle share since this call, in percent */
export function startCpuWatch(): () => number {
  const read = () => {
    const all = cpus().map(({ times }) => times);
    const sum = (values: number[]) => values.reduce((total, each) => total + each, 0);
    return { idle: sum(all.map(({ idle }) => idle)), all: sum(all.flatMap((times) => Object.values(times))) };
  };
  const before = read();
  return () => {
    const now = read();
    return Math.round((100 * (now.idle - before.idle)) / (now.all - before.all));
  };
}
