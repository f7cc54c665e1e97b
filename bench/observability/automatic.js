// Loaded before the platform, this module replaces the platform's own spans with OpenTelemetry's automatic
// instrumentation.
import { register } from 'node:module';

register('@opentelemetry/instrumentation/hook.mjs', import.meta.url);
await import('@opentelemetry/auto-instrumentations-node/register');
process.env.OTEL_SDK_DISABLED = 'true'; // The platform reads this variable later, and then starts no SDK of its own.
