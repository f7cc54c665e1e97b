import path from 'node:path';
import { readConfig } from '@tradewind/chassis/config.ts';
import { openStoppable } from '@tradewind/chassis/disposal.ts';
import { listen } from '@tradewind/chassis/http/express/listen.ts';
import { withHealth } from '@tradewind/chassis/http/health.ts';
import { openLocalIssuer } from '@tradewind/chassis/jose/issuer.ts';
import { createMultiIssuerVerifier } from '@tradewind/chassis/jose/multi-issuer.ts';
import { createJoseTokenVerifier } from '@tradewind/chassis/jose/token-verifier.ts';
import type { Logger } from '@tradewind/chassis/logger.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { logUncaught } from '@tradewind/chassis/system/log-uncaught.ts';
import { systemLogger, type LogEntry } from '@tradewind/chassis/system/logger.ts';
import { bundle, type Bundle } from '@tradewind/console/bundle.ts';
import { mountConsole } from '@tradewind/console/mount.ts';
import { TraceStore } from '@tradewind/console/traces/store.ts';
import type { ReplaceProcess } from '@tradewind/core/parts/runtime/shared-process.ts';
import type { System } from '@tradewind/core/systems/system.ts';
import { admissionConfig, identityConfig } from '@tradewind/gateway/config.ts';
import { mountConsoleRedirect } from '@tradewind/gateway/express/console.ts';
import { frontOf } from '@tradewind/gateway/express/front.ts';
import { createTokenVerifier } from '@tradewind/gateway/tokens/system/open.ts';
import { traceLogLines } from '@tradewind/host/tracing/failures.ts';
import { Registry } from 'prom-client';
import { z } from 'zod';
import { assemble } from '../assembly/assemble.ts';
import { serversOfAssembly } from '../assembly/servers.ts';
import { locate } from '../loader/faults/describe-fault.ts';
import { operatorName } from '../os/operator-name.ts';
import { openConsoleSecret } from '../running-system/console-secret.ts';
import { consoleSourcesOf } from '../running-system/console-sources.ts';
import { ACKNOWLEDGEMENTS_FILE } from '../running-system/data-folder.ts';
import { recordVerdicts } from '../running-system/ledger-metrics.ts';
import { startConfig, type Environment } from '../running-system/local-config.ts';
import { localKeysUrl } from '../running-system/personal-keys.ts';
import type { RunningServices } from '../running-system/platform.ts';
import { writeScrapeTargets } from '../running-system/scrape-targets.ts';
import { tokenIdentity } from '../running-system/token-identity.ts';
import { createFaultLines } from './fault-lines.ts';
import { createSocketCalls } from './socket-calls.ts';

/** Size limit of platform.log, and of platform.log.1, which holds the earlier lines. */
const MAX_LOG_BYTES = 50_000_000;

export interface OneProcessOptions {
  system: System;
  /** Port of the gateway; 0 picks a free one. */
  port: number;
  /** The admin port. Default: a free one. */
  adminPort?: number;
  /** The folder for the issuer's key and platform.log. */
  folder: string;
  /** The connection string of each database of `embeddedDatabasesOf`. */
  databases: Record<string, string>;
  /** The level of the log file in the data folder. Default `warn`. */
  logLevel?: 'info' | 'warn' | 'error' | 'silent';
  /** Settings of the services and the gateway, and the variables of OpenTelemetry. Default: none. */
  env?: Environment;
  /** Whether a debugger may pause the process. */
  isDebugged?: boolean;
  /** Is called if a call of a worker hangs. */
  replaceProcess?: ReplaceProcess | undefined;
  /** The console without pages of the user's, if it is bundled already. */
  plainConsole?: Bundle | undefined;
  /** The store of the console's traces, if it outlasts these services. */
  traces?: TraceStore;
  /** Called with a line for each error of the user's code, parked record and failed compensation. */
  sayFault?: ((line: string) => void) | undefined;
}

/** Starts a system in this process, with the ports, the tokens, the log file and the console of a laptop. */
export function startInOneProcess(options: OneProcessOptions): Promise<RunningServices> {
  return openStoppable(async (cleanup) => {
    let { sayFault } = options;
    const { traces = new TraceStore() } = options;
    const observers = [traceLogLines({ collect: (span) => traces.add(span), clock, locate })];
    if (sayFault) observers.push(createFaultLines((line) => sayFault?.(line), clock));
    const observe = (entry: LogEntry) => observers.forEach((each) => each(entry));
    const file = path.join(options.folder, 'platform.log');
    const logger = systemLogger({ level: options.logLevel ?? 'warn', file, maxFileBytes: MAX_LOG_BYTES, observe });
    cleanup.defer(logUncaught(logger));
    const running = await start(options, { logger, traces }, cleanup);
    // Errors from work that the stop interrupts are not reported as faults.
    cleanup.defer(() => void (sayFault = undefined));
    return running;
  });
}

async function start(
  options: OneProcessOptions,
  { logger, traces }: { logger: Logger; traces: TraceStore },
  cleanup: AsyncDisposableStack,
) {
  const { system, port, adminPort = 0, folder, databases, env: given = {} } = options;
  const config = readConfig(z.object({ ...admissionConfig, ...startConfig }), given);
  const personalKeys = localKeysUrl(folder, given);
  const env = { ...given, PERSONAL_KEYS_URL: personalKeys };
  const issuer = await openLocalIssuer({ folder, ...tokenIdentity, clock });
  const consoleSecret = openConsoleSecret(folder, given);
  const ofConsole = await openLocalIssuer({ folder, boundTo: consoleSecret, ...tokenIdentity, clock });
  const own = createJoseTokenVerifier({ keys: { jwks: ofConsole.jwks }, ...tokenIdentity, declared: system, clock });
  const provider =
    given['TOKENS_ISSUER'] &&
    createTokenVerifier(readConfig(z.object(identityConfig), given), { clock, logger }, system);
  const tokens = provider ? createMultiIssuerVerifier(provider, { [tokenIdentity.issuer]: own }) : own;
  const metrics = new Registry();
  const manner = config.RUN_LIKE === 'serve' ? {} : ({ restsLike: 'pods', openCalls: createSocketCalls } as const);
  const collect = traces.add.bind(traces);
  const { isDebugged, replaceProcess, plainConsole } = options;
  const ofProcess = { isDebugged, replaceProcess, ...manner };
  const starting = assemble({ system, env, databases, tokens, logger, metrics, collect, ...ofProcess });
  cleanup.defer(async () => (await starting.catch(() => undefined))?.stop());
  const bundling = plainConsole && system.console === undefined ? plainConsole : bundle(system.console);
  // A bundle ends by stopping esbuild. If it outlived a failed start, it would hang the bundle of the next one.
  await Promise.allSettled([starting, bundling]);
  const [assembly, files] = await Promise.all([starting, bundling]);
  const { gateway } = assembly;

  const acknowledgementsFile = path.join(folder, ACKNOWLEDGEMENTS_FILE);
  const reach = { topology: 'embedded', databases, personalKeys, acknowledgementsFile } as const;
  const servers = serversOfAssembly(system, reach, () => assembly);
  const checkLedger = recordVerdicts(servers.checkLedger, metrics);
  const token = (actor?: string) => ofConsole.issue({ operator: 'console', actor });
  const asConsole = async () => ({ origin, token: await token() });
  const status = () => servers.status(asConsole);
  const sources = {
    ...consoleSourcesOf({ ...servers, checkLedger }, asConsole),
    token,
    operator: operatorName(process.env),
    traces,
  };
  const front = frontOf(gateway, config, (app) => {
    app.get('/metrics', async (_request, response) => {
      response.type(Registry.PROMETHEUS_CONTENT_TYPE).send(await assembly.readMetrics());
    });
    mountConsoleRedirect(app, gateway.prefix);
    mountConsole(app, files, sources, consoleSecret);
  });

  const admin = await listen(assembly.admin, { port: adminPort, clock });
  cleanup.defer(admin.stop);
  const server = await listen(withHealth(gateway.handler, gateway), { ...front, port, clock });
  cleanup.defer(server.stop);
  cleanup.defer(() => gateway.interruptWaits?.());
  const origin: string = server.url;
  writeScrapeTargets(system, folder, [{ targets: [new URL(origin).host], labels: {} }]);
  const issue: RunningServices['token'] = (subject) => issuer.issue(subject);
  return { origin, admin: { platform: admin.url }, personalKeys, consoleSecret, token: issue, status, checkLedger };
}
