/** A programming error, which the benchmark sets off in a process by sending it the signal. */
export interface Fault {
  name: string;
  signal: NodeJS.Signals;
  happen(): void;
}

export const FAULTS: Fault[] = [
  {
    name: 'uncaught exception',
    signal: 'SIGUSR2',
    happen() {
      throw new Error('The benchmark throws this error on purpose.');
    },
  },
  {
    name: 'memory leak',
    signal: 'SIGALRM',
    happen() {
      const leaked: number[][] = [];
      setInterval(() => leaked.push(new Array<number>(1_000_000).fill(0.5)), 50);
    },
  },
  {
    name: 'busy loop',
    signal: 'SIGVTALRM',
    happen() {
      for (;;);
    },
  },
];
