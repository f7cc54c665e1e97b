import type { Partners } from '@tradewind/core/systems/partners.ts';
import type { OauthSettings } from '@tradewind/log/kafka/config.ts';

/** How to connect to a platform's storage: each database by its name, the log and the work queue. */
export type ConnectionInfo = ServerAddresses & {
  /** The file with the breaches of the ledger that people have acknowledged. */
  acknowledgementsFile?: string;
  /** On one database, the URL of the schema that has those breaches in place of a file. */
  acknowledgementsUrl?: string;
  /** The URL of the store of personal keys, for a system that has personal data. */
  personalKeys?: string | undefined;
};

type ServerAddresses =
  /** On the embedded topology, the database `brokers` serves as log, and as work queue unless `tasksUrl` does. */
  | { topology: 'embedded'; databases: Record<string, string>; tasksUrl?: string }
  /**
   * Real servers, with two broker users: `operator` for the people who run the platform, and the read-only `ledger`.
   * The database users are read-only too.
   */
  | {
      topology: 'compose' | 'environment';
      databases: Record<string, string>;
      operator: BrokerCredentials;
      ledger: BrokerCredentials;
    };

/** The addresses and credentials of one user on Kafka and RabbitMQ. */
export interface BrokerCredentials {
  /**
   * The Kafka connection. `caFile` is the CA certificate (PEM); without it, Node.js' default authorities are trusted.
   */
  kafka: {
    brokers: string[];
    /** The topics of other releases, which may be missing. */
    externalTopics?: string[] | undefined;
    /** The SASL user; absent if a client certificate alone authenticates. */
    username?: string;
    password?: string;
    /** The SASL mechanism. Default: `plain`. */ mechanism?:
      'plain' | 'scram-sha-256' | 'scram-sha-512' | 'oauthbearer';
    oauth?: OauthSettings;
    caFile?: string;
    /** Client certificate and its private key (PEM). */
    certFile?: string;
    keyFile?: string;
  };
  /**
   * The RabbitMQ connection. `url` includes user and password; `management` is the origin of the management API, or
   * empty for a user who may not use it.
   */
  rabbitmq: { url: string; management: string; caFile?: string };
}

/** Broker credentials that log in to Kafka with a name and a password. */
export type PasswordCredentials = BrokerCredentials & { kafka: { username: string; password: string } };

/**
 * The details that a running platform publishes for other programs. `gateway` is its origin, such as
 * `http://127.0.0.1:8080`.
 */
export type Announcement = ConnectionInfo &
  Partners & {
    pid: number;
    gateway: string;
    /** The absolute path of the file that declares the platform's system. */
    system: string;
    /** The name of the platform's system. */
    systemName: string;
    /** The system's route that counts things by state. */
    counts?: string | undefined;
    /** The services that have a topic. */
    publishers?: string[];
    /** Origin of each process's admin port. */
    admin: Record<string, string>;
  };
