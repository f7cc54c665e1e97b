import { workload } from 'tradewind';

/** The simulated port delivers the notice of this mail to a path that has no webhook. */
export default workload({ count: 1, visits: { writer: ({ post }) => post('/mailings', { mailId: 'astray' }) } });
