/** A running shop, with the means of its administrator. */
export interface Site {
  /** The data folder, by which the command line finds the platform. */
  folder: string;
  /** Backs up databases while the services use them. @returns a function that restores the backups */
  backUp(databases: string[]): Promise<() => Promise<void>>;
  /** Keeps the log from taking records. @returns a function that ends this */
  blockLog(): Promise<() => Promise<void>>;
  /** Stops the services, and starts them again on the same port. */
  stopServices(): Promise<void>;
  startServices(): Promise<void>;
}
