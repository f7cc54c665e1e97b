import { bundle } from '@tradewind/console/bundle.ts';
import { mountConsole } from '@tradewind/console/mount.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import { listenHost } from '@tradewind/host/config.ts';
import { runService } from '@tradewind/host/run.ts';
import { databasesOf } from '@tradewind/run/running-system/databases.ts';
import { readConnectionInfo } from '../connection-info.ts';
import { openIssuerFromFile } from '../token-issuer.ts';
import { config } from './config.ts';
import { mountGatewayProxy } from './gateway-proxy.ts';
import { consoleService, JWKS_PATH } from './service.ts';
import { TraceIntake } from './trace-intake.ts';

/** Runs the console of a system as this process, as `runService` does. */
export async function runConsole(system: System, env: NodeJS.ProcessEnv): Promise<void> {
  const files = await bundle(system.console);
  await runService(
    {
      name: 'console',
      config,
      open: async ({ GATEWAY_URL: gateway, TRACES_PORT: port, TRACES_PEERS: peers, ...settings }, { runtime }) =>
        consoleService({
          system,
          reach: readConnectionInfo(databasesOf(system), env),
          issuer: await openIssuerFromFile(env),
          gateway,
          metrics: runtime.metrics,
          ...(port !== undefined && { traces: new TraceIntake({ host: listenHost(settings), port, peers }) }),
        }),
      front: ({ GATEWAY_URL: gateway }, { sources }) => ({
        mounts(app) {
          mountConsole(app, files, sources);
          mountGatewayProxy(app, gateway, (path) => path === JWKS_PATH || path.startsWith('/health/'));
        },
      }),
    },
    env,
  );
}
