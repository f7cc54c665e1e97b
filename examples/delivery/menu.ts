/** Each dish has its price, its restaurant, and the place where a courier fetches it. */
export const MENU = {
  pizza: { cents: 1_200, restaurantId: 'luigi', lat: 52.52, lng: 13.4 },
  ramen: { cents: 1_450, restaurantId: 'yuki', lat: 52.5, lng: 13.45 },
};
