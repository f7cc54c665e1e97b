import type { HttpClient } from '@tradewind/chassis/http/client.ts';
import { createInProcessHttpClient } from '@tradewind/chassis/http/in-process-client.ts';
import type { Handler } from '@tradewind/chassis/http/raw.ts';
import type { LifecycleComponent } from '@tradewind/chassis/lifecycle.ts';
import type { Service, ServiceRuntime } from '@tradewind/chassis/service.ts';

/** The way by which the gateway and the services of one process reach a service. */
export interface ServiceCalls {
  /** Opens the client of one caller, so that its calls are counted and traced as its own. */
  openClient(runtime: ServiceRuntime): HttpClient;
  /** Makes a service reachable. @returns the component that starts and stops it */
  expose(service: Service, handler: Handler, runtime: ServiceRuntime): LifecycleComponent;
}

/** Calls each service's handler as a function. Only code of this process can do so, so no caller needs a proof. */
export function createDirectCalls(): ServiceCalls {
  const handlers = new Map<string, Handler>();
  return {
    openClient: ({ clock }) => createInProcessHttpClient((service) => handlers.get(service), clock),
    expose(service, handler) {
      handlers.set(service.name, handler);
      return service;
    },
  };
}
