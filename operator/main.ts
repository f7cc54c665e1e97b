import { hostname } from 'node:os';
import { registerActivity } from '@tradewind/chassis/activity.ts';
import { readConfig } from '@tradewind/chassis/config.ts';
import { serveAdmin } from '@tradewind/chassis/http/express/admin.ts';
import type { Handler } from '@tradewind/chassis/http/raw.ts';
import { systemClock as clock } from '@tradewind/chassis/system/clock.ts';
import { systemLogger } from '@tradewind/chassis/system/logger.ts';
import { collectProcessMetrics } from '@tradewind/chassis/system/process-metrics.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import { runUntilSignal } from '@tradewind/chassis/system/run.ts';
import { listenHost } from '@tradewind/host/config.ts';
import { exitWithError } from '@tradewind/host/exit-with-error.ts';
import { listener } from '@tradewind/host/listener.ts';
import { Registry } from 'prom-client';
import { registerCanaryMetrics } from './canary/metrics.ts';
import { config } from './config.ts';
import { withDecisions } from './explain/serve-decisions.ts';
import { registerFailoverMetrics } from './failover/metrics.ts';
import { ApiServer } from './kubernetes/api-server.ts';
import { checkAccess } from './kubernetes/check-access.ts';
import { describeCluster, findCluster } from './kubernetes/find-cluster.ts';
import { LeaderElection } from './kubernetes/leader-election.ts';
import { registerOperatorMetrics } from './metrics.ts';
import { Controller } from './reconcile/controller.ts';
import { OUT_OF_REACH } from './reconcile/out-of-reach.ts';
import { openLagReader } from './signals/kafka-lag.ts';
import { askForDatabase } from './signals/pod-database.ts';
import { readPodMetrics } from './signals/pod-metrics.ts';
import { queryPrometheus } from './signals/prometheus.ts';
import { RabbitQueueReader } from './signals/queue-reader.ts';
import { WorkerCommands } from './signals/worker-commands.ts';

const NAME = 'tradewind-operator';

try {
  const settings = readConfig(config, process.env);
  const cluster = findCluster(settings, process.env);
  const { namespace, kubeConfig, source } = cluster;
  const { POD_NAME: identity = `${hostname()}-${process.pid}`, REACH_PODS: reachesPods = source !== 'kubeconfig' } =
    settings;
  const metrics = new Registry();
  collectProcessMetrics(metrics);
  const logger = systemLogger({ service: NAME, level: settings.LOG_LEVEL });
  const runtime = { clock, random, logger, metrics };
  logger.info({ ...describeCluster(cluster), identity }, 'the operator acts on this cluster and namespace');
  const api = new ApiServer({ kubeConfig, clock, metrics });
  await api.logIn();
  // In a pod, the CRD or the Role may be applied a moment later, so the operator waits for them, unready.
  if (source === 'kubeconfig') await checkAccess(api, namespace);
  if (!reachesPods)
    logger.warn({}, 'pods cannot be probed from here: health and failover pause while this process leads');
  const lag = openLagReader(NAME, settings, runtime);
  const queues = new RabbitQueueReader(NAME, settings, runtime);
  const readMetrics = reachesPods ? readPodMetrics : () => Promise.reject(new Error(OUT_OF_REACH));
  const controller = new Controller({
    ...runtime,
    api,
    namespace,
    reachesPods,
    everyMs: settings.SIGNALS_EVERY_MS,
    readers: {
      readLag: (group) => lag.read(group),
      watchLag: (group) => lag.watch(group),
      queues,
      query: (text) => queryPrometheus(settings.PROMETHEUS_URL, text),
      askForDatabase: reachesPods ? askForDatabase : () => Promise.resolve('unknown'),
      readMetrics,
      kept: new WorkerCommands(readMetrics, runtime.clock),
    },
  });
  registerOperatorMetrics(metrics, {
    decisions: () => controller.decisions,
    pods: () => controller.pods,
    probed: () => controller.probed,
  });
  registerCanaryMetrics(metrics, () => controller.releases);
  registerFailoverMetrics(metrics, () => controller.roles);
  const election = new LeaderElection({
    ...runtime,
    api,
    namespace,
    name: NAME,
    identity,
    leaseSeconds: settings.LEASE_SECONDS,
    changed: (leaderState) => controller.lead(leaderState),
  });
  registerActivity(metrics, () => election.leads);
  let ready = false;
  const health = {
    unreadyReasons: () => Promise.resolve(ready ? [] : ['starting']),
    stuckReasons: () => controller.stuckReasons(),
    readinessDetails: () => Promise.resolve({ leads: election.leads }),
  };
  const [host, port] = [listenHost(settings), settings.ADMIN_PORT];
  const extend = (handler: Handler) =>
    withDecisions(handler, {
      clock,
      decisions: () => controller.decisions,
      leader: () => (reachesPods ? controller.findAddress(election.holder ?? '') : undefined),
      port,
    });
  await runUntilSignal(
    [
      listener('admin', () => serveAdmin(health, metrics, { host, port, setting: 'ADMIN_PORT', clock, extend })),
      {
        name: 'controller',
        async start() {
          await controller.start();
          election.start();
          ready = true;
        },
        async stop() {
          ready = false;
          await election.stop();
          await controller.stop();
          await Promise.all([lag.close(), queues.close(), api.close()]);
        },
      },
    ],
    { logger },
  );
} catch (error) {
  exitWithError(NAME, error);
}
process.exit(0); // The exit is explicit, since a library may still hold a timer or a socket.
