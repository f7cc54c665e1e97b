import { workload } from 'tradewind';

export default workload({
  count: 3,
  settings: { STEP_TIMEOUT_MS: '20000' },
  visits: {
    async writer({ id, post, get, sleep }) {
      await post('/mailings', { mailId: id });
      await sleep('2h');
      const [{ body: mailing }, { body: mail }] = [await get(`/mailings/${id}`), await get(`/mails/${id}`)];
      if (mailing.outcome !== 'confirmed' || mail.state?.opens !== 1 || mail.state.clicks !== 1)
        throw new Error(`the provider's notice has not had one effect: ${JSON.stringify({ mailing, mail })}`);
    },
  },
});
