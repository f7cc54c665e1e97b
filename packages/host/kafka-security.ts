import { configErrors } from '@tradewind/chassis/config.ts';
import type { KafkaOauth, KafkaSasl, KafkaTls } from '@tradewind/log/kafka/broker-connection.ts';
import type { OauthSettings } from '@tradewind/log/kafka/config.ts';
import { reloadingAuthority } from './certificate-authority.ts';
import { reloadingClientCertificate } from './client-certificate.ts';
import { requireSetting, type LogConfig } from './config.ts';
import { kafkaOauthOf } from './kafka-oauth.ts';

type TlsConfig = Pick<LogConfig, 'KAFKA_CA_FILE' | 'KAFKA_TLS' | 'KAFKA_CERT_FILE' | 'KAFKA_KEY_FILE'>;
type SaslConfig = OauthSettings & Pick<LogConfig, 'KAFKA_MECHANISM' | 'KAFKA_USERNAME' | 'KAFKA_PASSWORD'>;

/**
 * Derives the TLS and SASL options for Kafka from a process's settings.
 * @throws CodedError `config-invalid`
 */
export function kafkaSecurityOf(config: TlsConfig & SaslConfig): { tls?: KafkaTls; sasl?: KafkaSasl | KafkaOauth } {
  const { KAFKA_MECHANISM: mechanism, KAFKA_USERNAME: username } = config;
  const tls = tlsOf(config);
  if (mechanism === 'oauthbearer') return { ...(tls && { tls }), sasl: kafkaOauthOf(config) };
  if (config.KAFKA_OAUTH_TOKEN_URL ?? config.KAFKA_OAUTH_MODULE)
    throw configErrors.error('config-invalid', 'KAFKA_MECHANISM: must be oauthbearer, since a source of tokens is set');
  return {
    ...(tls && { tls }),
    ...(username !== undefined && {
      sasl: { mechanism, username, password: requireSetting(config, 'KAFKA_PASSWORD') },
    }),
  };
}

function tlsOf(config: TlsConfig): KafkaTls | undefined {
  const clientCertificate = clientCertificateOf(config);
  const { KAFKA_CA_FILE: caFile } = config;
  if (caFile === undefined && config.KAFKA_TLS === 'false' && !clientCertificate) return undefined;
  const authority = caFile === undefined ? undefined : reloadingAuthority('KAFKA_CA_FILE', caFile);
  return {
    get ca() {
      return authority?.ca;
    },
    ...(clientCertificate && { clientCertificate }),
  };
}

function clientCertificateOf({ KAFKA_CERT_FILE: certificate, KAFKA_KEY_FILE: key }: TlsConfig) {
  if (certificate === undefined && key === undefined) return undefined;
  if (certificate === undefined) throw halfPair('KAFKA_CERT_FILE', 'KAFKA_KEY_FILE');
  if (key === undefined) throw halfPair('KAFKA_KEY_FILE', 'KAFKA_CERT_FILE');
  return reloadingClientCertificate(
    { setting: 'KAFKA_CERT_FILE', file: certificate },
    { setting: 'KAFKA_KEY_FILE', file: key },
  );
}

function halfPair(missing: string, given: string): Error {
  return configErrors.error('config-invalid', `${missing}: is missing, and ${given} is of no use without it`);
}
