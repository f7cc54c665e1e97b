import { settings, z } from 'tradewind';
import { notificationsThrough } from 'tradewind/shop';

const mailSettings = settings({ MAIL_URL: z.url() });

export default notificationsThrough({
  uses: [mailSettings],
  open: ({ use }) => ({
    async send({ key, customerId, subject, text }) {
      const response = await fetch(use(mailSettings).MAIL_URL, {
        method: 'POST',
        headers: { 'idempotency-key': key, 'content-type': 'application/json' },
        body: JSON.stringify({ to: customerId, subject, text }),
        signal: AbortSignal.timeout(10_000),
      });
      if (!response.ok) throw new Error(`The mail service answered ${response.status}.`);
    },
  }),
});
