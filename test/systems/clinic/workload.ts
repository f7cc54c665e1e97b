import { workload } from 'tradewind';

export default workload({
  async setUp({ post }) {
    await post('/patients', { patientId: 'p0', name: 'Ada', doctorId: 'd1' });
  },
  visits: {
    async doctor({ id, tenant, post, get, deliver, random, sleep }) {
      const doctor = { customer: 'd1', roles: ['doctor'] };
      const patient = { patientId: `p${random.int(0, 2)}`, name: id, doctorId: 'd1' };
      const visitId = `v${random.int(1, 9)}`;
      await post('/patients', patient, doctor);
      await post('/visits', { ...patient, visitId }, { ...doctor, key: `${visitId}-${patient.patientId}` });
      await post(`/patients/${patient.patientId}/notes`, { by: id }, doctor);
      await sleep(random.int(0, 2_000));
      await deliver('/webhooks/bank', JSON.stringify({ id: visitId, visitId, account: tenant }));
      for (const path of [`/patients/${patient.patientId}`, `/visits/${visitId}`, '/patients']) await get(path);
    },
  },
});
