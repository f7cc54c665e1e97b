import type { ComposeContainer } from './containers.ts';

/**
 * Enables all feature flags of this RabbitMQ version. Until then its data keeps an older format, which the next version
 * may refuse. This cannot be undone.
 */
export async function enableFeatureFlags({ exec }: Pick<ComposeContainer, 'exec'>): Promise<void> {
  await exec('rabbitmqctl', '--quiet', 'enable_feature_flag', 'all');
}
