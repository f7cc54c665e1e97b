import { readFileSync } from 'node:fs';
import { locate } from '@tradewind/loader/faults/describe-fault.ts';
import { loadOrExit } from '@tradewind/loader/faults/load-or-exit.ts';
import type { Manifest } from '@tradewind/engine/manifest.ts';
import { loadNamedService } from '@tradewind/declaration/system/load.ts';
import { readTracingSettings } from '@tradewind/tracing/settings.ts';
import { sendSpansToParent } from './span-channel.ts';

// The entry point of a service's child process: `main.ts NAME manifest|service|system FILE`. It loads only what it
// runs.
const [, , name = '', kind, file = ''] = process.argv;
// The OpenTelemetry SDK is loaded only if tracing is turned on.
const tracing = readTracingSettings(process.env);
const options = tracing.exports || tracing.samples ? { collect: sendSpansToParent() } : {};

if (kind === 'manifest') {
  const { runGateway } = await import('@tradewind/gateway/run.ts');
  await runGateway(JSON.parse(readFileSync(file, 'utf8')) as Manifest, process.env, options);
} else {
  const { runDeclared } = await import('@tradewind/service-runner/run-declared.ts');
  const declared = await loadOrExit(name, () => loadNamedService(file, name));
  await runDeclared(declared, process.env, { ...options, locate });
}
