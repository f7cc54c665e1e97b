import { workload } from 'tradewind';

const PLACES = ['depot', 'van', 'door'];

export default workload({
  visits: {
    async sender({ id: parcelId, post, random }) {
      await post('/parcels', {
        parcelId,
        cents: random.int(100, 900),
        town: random.pick(['Bergen', 'Tromsø', 'Atlantis']),
      });
    },
    async courier({ id: parcelId, feed, get, sleep }) {
      for (const place of PLACES)
        await feed('scans', { scanId: `${parcelId}-${place}`, parcelId, place }, { key: parcelId });
      const readTrail = async () => (await get(`/parcels/${parcelId}/trail`)).body.places;
      // An outage can delay the scans by six hours.
      for (let hours = 0; hours < 8 && (await readTrail())?.length !== PLACES.length; hours++) await sleep('1h');
      const places = await readTrail();
      if (String(places) !== String(PLACES)) throw new Error(`${parcelId} was seen at: ${places}`);
    },
  },
});
