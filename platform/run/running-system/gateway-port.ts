import { assertPortAvailable } from '../os/ports.ts';

const ANSWER_WITHIN_MS = 1_000;

/**
 * Checks, before anything starts, that the gateway's port is free.
 * @throws Error with a one-line message, which says so if another platform has the port.
 */
export async function assertGatewayPortAvailable(port: number): Promise<void> {
  try {
    await assertPortAvailable(port);
  } catch (error) {
    const origin = `http://127.0.0.1:${port}`;
    if (!(await isPlatform(origin))) throw error;
    throw new Error(
      `another platform serves ${origin}/console from another data folder; stop it, or choose another port with PORT= or --port`,
      { cause: error },
    );
  }
}

async function isPlatform(origin: string): Promise<boolean> {
  try {
    const answer = await fetch(`${origin}/health/ready`, { signal: AbortSignal.timeout(ANSWER_WITHIN_MS) });
    const { services, load } = (await answer.json()) as { services?: object; load?: object };
    return services !== undefined && load !== undefined;
  } catch {
    return false;
  }
}
