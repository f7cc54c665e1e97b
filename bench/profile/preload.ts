import { Session } from 'node:inspector/promises';

/** Loaded before the platform, this module profiles its CPU between two messages. */
export interface Profiled {
  type: 'profiled';
  profile: Profile;
}
export interface Profile {
  nodes: { id: number; callFrame: { functionName: string; url: string; lineNumber: number }; children?: number[] }[];
  samples?: number[];
  timeDeltas?: number[];
}

const session = new Session();
process.on('message', (message) => {
  if (message === 'profile') void begin();
  if (message === 'profiled') void end();
});

async function begin(): Promise<void> {
  session.connect();
  await session.post('Profiler.enable');
  await session.post('Profiler.setSamplingInterval', { interval: 500 });
  await session.post('Profiler.start');
}

async function end(): Promise<void> {
  const { profile } = await session.post('Profiler.stop');
  process.send?.({ type: 'profiled', profile } satisfies Profiled);
}
