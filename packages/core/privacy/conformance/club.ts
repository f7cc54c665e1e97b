import { aggregate, contract, id, identify, personal, port, post, route, service, system, z } from 'tradewind';
import type { Part } from 'tradewind';

// A cookie names its user, whether or not the login still knows them. The login's `erase` overlooks the user `stubborn`.

/** The users of the login, by their ids. */
export const users = new Map<string, { mail: string }>();

const login = port('login', {
  open: () => users,
  simulate: () => users,
  people: {
    export: (adapter, person) => adapter.get(person.id),
    erase: (adapter, person) => person.id === 'stubborn' || adapter.delete(person.id),
  },
});

export function clubWith(name: z.ZodType<string>, more: Part[] = []) {
  const member = z.object({ memberId: id, name });
  const members = contract('members', { commands: { Join: member }, events: { Joined: member } });
  const parts: Part[] = [
    login,
    aggregate(members, 'member', { id: 'memberId', initial: {}, evolve: {}, decide: { Join: members.Joined } }),
    post('/members', members.Join),
    identify({ cookies: ['user'], caller: ({ cookies }) => (cookies.user ? { customer: cookies.user } : undefined) }),
    route('GET', '/me', { roles: ['customer'], shared: true, answers: { 204: null }, read: () => ({ status: 204 }) }),
  ];
  const services = [service(members, [...parts, ...more])];
  return { ...system('club', { services }), services };
}

export const markedName = personal(z.string(), { subject: 'memberId' });

export default clubWith(markedName);
