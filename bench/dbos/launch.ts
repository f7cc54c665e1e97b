import { DBOS, type DBOSConfig } from '@dbos-inc/dbos-sdk';
import type { Step } from '../hotel/peers/hotel.ts';

export const step: Step = (name, work) => DBOS.runStep(work, { name });

/** Starts DBOS with the settings that README.md explains. The workflows must be registered before. */
export async function launchDbos(name: string, url: string, config: Partial<DBOSConfig> = {}): Promise<void> {
  DBOS.setConfig({
    name,
    systemDatabaseUrl: url,
    systemDatabasePoolSize: Number(process.env.DBOS_CONNECTIONS || 10),
    logLevel: 'error',
    useListenNotify: false,
    ...config,
  });
  await DBOS.launch();
}
