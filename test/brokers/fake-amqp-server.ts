import { createServer, type AddressInfo, type Socket } from 'node:net';

/** The AMQP 0-9-1 methods that the fake server knows, with their class and method ids. */
const IDS = {
  'connection.start': [10, 10],
  'connection.start-ok': [10, 11],
  'connection.tune': [10, 30],
  'connection.tune-ok': [10, 31],
  'connection.open': [10, 40],
  'connection.open-ok': [10, 41],
  'connection.close': [10, 50],
  'connection.close-ok': [10, 51],
  'channel.open': [20, 10],
  'channel.open-ok': [20, 11],
  'channel.close': [20, 40],
  'channel.close-ok': [20, 41],
  'exchange.declare': [40, 10],
  'exchange.declare-ok': [40, 11],
  'queue.declare': [50, 10],
  'queue.declare-ok': [50, 11],
  'queue.bind': [50, 20],
  'queue.bind-ok': [50, 21],
  'queue.delete': [50, 40],
  'queue.delete-ok': [50, 41],
  'basic.qos': [60, 10],
  'basic.qos-ok': [60, 11],
  'basic.consume': [60, 20],
  'basic.consume-ok': [60, 21],
  'basic.get': [60, 70],
  'basic.get-empty': [60, 72],
  'basic.cancel': [60, 30],
  'basic.cancel-ok': [60, 31],
} as const;
type Method = keyof typeof IDS;

const NOTHING = Buffer.alloc(0);
/** The fake server's reply to each method, with its arguments. */
const ANSWERS: Partial<Record<Method, [answer: Method, args: Buffer]>> = {
  'connection.start-ok': ['connection.tune', hex('0000 00020000 0000')],
  'connection.open': ['connection.open-ok', hex('00')],
  'connection.close': ['connection.close-ok', NOTHING],
  'channel.open': ['channel.open-ok', hex('00000000')],
  'channel.close': ['channel.close-ok', NOTHING],
  'exchange.declare': ['exchange.declare-ok', NOTHING],
  'queue.declare': ['queue.declare-ok', hex('0171 00000000 00000000')],
  'queue.bind': ['queue.bind-ok', NOTHING],
  'queue.delete': ['queue.delete-ok', hex('00000000')],
  'basic.qos': ['basic.qos-ok', NOTHING],
  'basic.consume': ['basic.consume-ok', hex('0174')],
  'basic.get': ['basic.get-empty', hex('00')],
  'basic.cancel': ['basic.cancel-ok', hex('0174')],
};
const START: [Method, Buffer] = [
  'connection.start',
  Buffer.concat([hex('0009 00000000 00000005'), Buffer.from('PLAIN'), hex('00000005'), Buffer.from('en_US')]),
];

const [METHOD, HEARTBEAT, END] = [1, 8, 0xce];
const HEADER_BYTES = 7;

interface Declared {
  user: string;
  what: 'queue' | 'exchange';
  name: string;
}

/** A server that answers the minimum, and fails at a chosen method: real servers do so too rarely for a test. */
export interface FakeAmqpServer {
  url: string;
  /** The methods that the server has received, in order, over all connections. */
  readonly received: Method[];
  /** The fault for each method: `cut` ends the connection, and `silent` does not answer. */
  readonly faults: Map<Method, 'cut' | 'silent'>;
  /** Queues and exchanges that were declared, passively too, and by whom. */
  readonly declared: Declared[];
  /** Cancels the last consumer, as servers do when a queue is deleted or a task takes too long. */
  cancelConsumer(): void;
  /** Sends the last answer that `silent` withheld. */
  answerLate(): void;
  /** Ends all connections. */
  disconnect(): void;
  close(): Promise<void>;
}

export async function startFakeAmqpServer(): Promise<FakeAmqpServer> {
  const sockets = new Set<Socket>();
  const received: Method[] = [];
  const declared: Declared[] = [];
  const faults: FakeAmqpServer['faults'] = new Map();
  const users = new Map<Socket, string>();
  let [withheld, cancelConsumer] = [(): void => undefined, (): void => undefined];
  const receive = (socket: Socket, channel: number, method: Method, args: Buffer): void => {
    received.push(method);
    if (method === 'connection.start-ok') users.set(socket, userOf(args));
    if (method === 'queue.declare' || method === 'exchange.declare')
      declared.push({
        user: users.get(socket) ?? '',
        what: method === 'queue.declare' ? 'queue' : 'exchange',
        name: shortText(args, 2),
      });
    if (method === 'basic.consume')
      cancelConsumer = () => void socket.write(frame(METHOD, channel, methodOf('basic.cancel', hex('0174 01'))));
    const answer = ANSWERS[method];
    const respond = (): void => {
      if (answer) socket.write(frame(METHOD, channel, methodOf(...answer)));
    };
    const fault = faults.get(method);
    if (fault === 'cut') socket.destroy();
    else if (fault === 'silent') withheld = respond;
    else respond();
  };
  const server = createServer((socket) => {
    sockets.add(socket);
    socket.on('error', () => undefined).on('close', () => sockets.delete(socket));
    let unread: Buffer = NOTHING;
    socket.once('data', (greeting: Buffer) => {
      // The greeting can be read whole, since the client sends nothing more before the answer.
      if (greeting.toString('latin1', 0, 4) !== 'AMQP') return void socket.destroy();
      socket.write(frame(METHOD, 0, methodOf(...START)));
      socket.on('data', (data: Buffer) => {
        unread = read(Buffer.concat([unread, data]), (type, channel, payload) => {
          if (type === HEARTBEAT) socket.write(frame(HEARTBEAT, 0, NOTHING));
          const method = type === METHOD ? nameOf(payload) : undefined;
          if (method) receive(socket, channel, method, payload.subarray(4));
        });
      });
    });
  });
  await new Promise<void>((resolve) => {
    server.listen(0, '127.0.0.1', resolve);
  });
  const disconnect = (): void => {
    for (const socket of sockets) socket.destroy();
  };
  return {
    url: `amqp://127.0.0.1:${(server.address() as AddressInfo).port}`,
    received,
    declared,
    faults,
    disconnect,
    cancelConsumer: () => cancelConsumer(),
    answerLate: () => withheld(),
    close: () => {
      disconnect();
      return new Promise((resolve) => {
        server.close(() => resolve());
      });
    },
  };
}

/** Extracts the user of a PLAIN login, which has \0, user, \0 and password after a table and the mechanism's name. */
function userOf(args: Buffer): string {
  const table = 4 + args.readUInt32BE();
  const response = table + 1 + args.readUInt8(table) + 4;
  return args.toString('utf8', response).split('\0')[1] ?? '';
}

/** Reads an AMQP short string, which begins with its length in one byte. */
function shortText(args: Buffer, at: number): string {
  return args.toString('utf8', at + 1, at + 1 + args.readUInt8(at));
}

function hex(digits: string): Buffer {
  return Buffer.from(digits.replaceAll(' ', ''), 'hex');
}

function frame(type: number, channel: number, payload: Buffer): Buffer {
  const header = Buffer.alloc(HEADER_BYTES);
  header.writeUInt8(type);
  header.writeUInt16BE(channel, 1);
  header.writeUInt32BE(payload.length, 3);
  return Buffer.concat([header, payload, Buffer.from([END])]);
}

function methodOf(method: Method, args: Buffer): Buffer {
  const id = Buffer.alloc(4);
  id.writeUInt16BE(IDS[method][0]);
  id.writeUInt16BE(IDS[method][1], 2);
  return Buffer.concat([id, args]);
}

function nameOf(payload: Buffer): Method | undefined {
  const [type, method] = [payload.readUInt16BE(), payload.readUInt16BE(2)];
  return (Object.keys(IDS) as Method[]).find((name) => IDS[name][0] === type && IDS[name][1] === method);
}

/**
 * Calls `each` for every complete frame.
 * @returns the remaining bytes of an incomplete one.
 */
function read(data: Buffer, each: (type: number, channel: number, payload: Buffer) => void): Buffer {
  let rest = data;
  while (rest.length >= HEADER_BYTES) {
    const end = HEADER_BYTES + rest.readUInt32BE(3);
    if (rest.length <= end) break;
    each(rest.readUInt8(), rest.readUInt16BE(1), rest.subarray(HEADER_BYTES, end));
    rest = rest.subarray(end + 1);
  }
  return rest;
}
