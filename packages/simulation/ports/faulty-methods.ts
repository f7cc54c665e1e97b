import type { PortCaller } from '../runtime/port-call.ts';
import type { PortOperation } from '../runtime/port-operation.ts';

type AsyncMethod = (...args: never[]) => Promise<unknown>;
type AsyncMethodName<Port> = { [Name in keyof Port]: Port[Name] extends AsyncMethod ? Name : never }[keyof Port];

/**
 * Wraps the adapter methods that `operations` names, so that faults can delay or fail their calls.
 * @param describe formats a call's arguments for the trace
 */
export function faultyMethods<Port extends object, Name extends AsyncMethodName<Port> & string>(
  callPort: PortCaller,
  port: Port,
  operations: Record<Name, PortOperation>,
  describe: { [Each in Name]?: (...args: Parameters<Extract<Port[Each], AsyncMethod>>) => string } = {},
): Pick<Port, Name> {
  const methods = port as Record<Name, AsyncMethod>;
  const describers = describe as Partial<Record<Name, (...args: never[]) => string>>;
  const faulty = (Object.keys(operations) as Name[]).map((name): [Name, AsyncMethod] => {
    const about = describers[name];
    return [
      name,
      (...args) => callPort(operations[name], () => methods[name](...args), about && (() => about(...args))),
    ];
  });
  return Object.fromEntries(faulty) as Pick<Port, Name>;
}
