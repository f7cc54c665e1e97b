import { customers } from '@tradewind/contracts/customers.ts';
import type { PartContext } from '@tradewind/declaration/part.ts';

/**
 * Encrypts (seals) customers' names before they are stored, and decrypts (opens) them for responses. Without
 * `SEAL_NAMES=true`, new names are stored in clear.
 */
export class Names {
  readonly #personal: PartContext['personal'];

  constructor(personal: PartContext['personal']) {
    this.#personal = personal;
  }

  async seal<Named extends { customerId: string; name: string }>(named: Named): Promise<Named> {
    return this.#personal?.seal(customers.CustomerRegistered, named) ?? named;
  }

  /** Opens the names in response bodies. A body that shows no customer stays as it is. */
  async openAll<Body>(bodies: Body[]): Promise<Body[]> {
    return this.#personal?.open(customers.CustomerRegistered, bodies) ?? bodies;
  }

  async open<Body>(body: Body): Promise<Body> {
    const [opened = body] = await this.openAll([body]);
    return opened;
  }
}
