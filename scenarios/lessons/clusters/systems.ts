/** `petrel/lessons`: runs of the larger bundled systems for your own lessons. They are slow to load, so `petrel` omits them. */

export { coffeeShopCluster } from './coffee-shop-cluster.ts'
export type { CoffeeShopCluster } from './coffee-shop-cluster.ts'
export { bikeRidesCluster } from './bike-rides-cluster.ts'
export type { BikeRidesCluster } from './bike-rides-cluster.ts'
export { searchCluster } from './search-cluster.ts'
export type { SearchCluster } from './search-cluster.ts'
