import { readFile } from 'node:fs/promises';
import { runProgram } from '../rollout/programs.ts';
import type { Machine } from './requirements.ts';

/** Gathers what `judgeMachine` needs to know of this machine. */
export async function inspectMachine(): Promise<Machine> {
  const [docker, kind, kubectl, helm, skaffold, engine] = await Promise.all([
    versionOf('docker', '--version'),
    versionOf('kind', 'version'),
    versionOf('kubectl', 'version', '--client'),
    versionOf('helm', 'version', '--short'),
    versionOf('skaffold', 'version'),
    runProgram('docker', ['info']).catch(() => undefined),
  ]);
  // The nodes of Docker Desktop run on the kernel of its virtual machine, whose limits cannot be read from here.
  const limitOf = async (name: string) =>
    engine?.includes('Docker Desktop')
      ? undefined
      : readFile(`/proc/sys/fs/inotify/${name}`, 'utf8').then(Number, () => undefined);
  const memory = await runProgram('docker', ['info', '--format', '{{.MemTotal}}']).then(Number, () => 0);
  return {
    versions: { docker, kind, kubectl, helm, skaffold },
    dockerAnswers: engine !== undefined,
    dockerMemoryBytes: memory || undefined,
    inotify: {
      max_user_instances: await limitOf('max_user_instances'),
      max_user_watches: await limitOf('max_user_watches'),
    },
  };
}

function versionOf(program: string, ...args: string[]): Promise<string | undefined> {
  return runProgram(program, args).then(
    (printed) => /\d+\.\d+(\.\d+)?/.exec(printed)?.[0] ?? '',
    () => undefined,
  );
}
