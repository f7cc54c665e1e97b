import { docker, findRunningContainers, serverNames, type ComposeProject } from './docker.ts';

/** A server in its container, to be killed and paused in tests. */
export interface ComposeContainer {
  name: (typeof serverNames)[number];
  id: string;
  /** Sends a signal to the container. Default: KILL. */
  kill(signal?: string): Promise<void>;
  /** Starts the container. It resolves once the container runs, which is before the server answers. */
  start(): Promise<void>;
  /** Freezes all processes of the container. Their connections stay open. */
  pause(): Promise<void>;
  unpause(): Promise<void>;
  /**
   * Runs a command in the container.
   * @returns its output.
   */
  exec(...command: string[]): Promise<string>;
}

/**
 * Finds the containers of a project's servers.
 * @throws Error in one line when one is missing
 */
export async function findContainers(project: ComposeProject): Promise<ComposeContainer[]> {
  const ids = await findRunningContainers(project);
  return serverNames.map((name) => {
    const id = ids.get(name);
    if (id === undefined) throw new Error(`${name} does not run; see docker logs of project ${project.name}`);
    return { name, ...controlContainer(id) };
  });
}

export function controlContainer(id: string): Omit<ComposeContainer, 'name'> {
  return {
    id,
    async kill(signal = 'KILL') {
      await docker('kill', '--signal', signal, id);
      if (signal === 'KILL') await docker('wait', id);
    },
    start: async () => void (await docker('start', id)),
    pause: async () => void (await docker('pause', id)),
    unpause: async () => void (await docker('unpause', id)),
    exec: (...command) => docker('exec', id, ...command),
  };
}
