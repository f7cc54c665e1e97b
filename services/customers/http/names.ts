import { customers } from '@tradewind/contracts/customers.ts';
import type { PartContext } from '@tradewind/declaration/part.ts';

/** Seals a customer's name on its way in, and opens it on its way out. Without `SEAL_NAMES=true`, new names stay in clear. */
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
