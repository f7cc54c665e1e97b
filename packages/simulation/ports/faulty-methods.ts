import type { PortCaller } from '../runtime/port-call.ts';
import type { PortOperation } from '../runtime/port-operation.ts';

type AsyncMethod = (...args: never[]) => Promise<unknown>;
type AsyncMethodName<Port> = { [Name in keyof Port]: Port[Name] extends AsyncMethod ? Name : never }[keyof Port];

/**
 * Makes the methods of an adapter that `operations` names port calls of a process.
 * @param describe what the trace shows of a call's arguments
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
