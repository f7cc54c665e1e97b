/** How to reach what a platform keeps: the connection string of each database by its name, log and work queue. */
export type ConnectionInfo =
  /** The database `brokers` is both. */
  | { topology: 'embedded'; databases: Record<string, string> }
  /** Servers with users: one for operators, and one that only reads. The databases' users only read too. */
  | {
      topology: 'compose' | 'environment';
      databases: Record<string, string>;
      operator: BrokerCredentials;
      ledger: BrokerCredentials;
    };

/** A user of Kafka and RabbitMQ. */
export interface BrokerCredentials {
  /** `caFile`: certificate of the authority that signed the servers' (PEM); without it, those that Node.js knows. */
  kafka: {
    brokers: string[];
    /** SASL user; absent where a client certificate alone says who connects. */
    username?: string;
    password?: string;
    /** SASL; default `plain`. */ mechanism?: 'plain' | 'scram-sha-256' | 'scram-sha-512';
    caFile?: string;
    /** Client certificate and its private key (PEM). */
    certFile?: string;
    keyFile?: string;
  };
  /** `url` with user and password; `management` is the origin of the API. */
  rabbitmq: { url: string; management: string; caFile?: string };
}

/** A user who logs in to Kafka by name and password. */
export type PasswordCredentials = BrokerCredentials & { kafka: { username: string; password: string } };

/** What a running platform tells other programs. `gateway` is its origin, as `http://127.0.0.1:8080`. */
export type Announcement = ConnectionInfo & {
  pid: number;
  gateway: string;
  /** The absolute path of the file that declares its system. The releases, which run only the shop, do not tell it. */
  system?: string;
  /** The name of that system. */
  systemName?: string;
  /** The system's route that counts things by state. */
  counts?: string | undefined;
  /** The services that have a topic. */
  publishers?: string[];
  /** Origin of each process's admin port. */
  admin?: Record<string, string>;
};
