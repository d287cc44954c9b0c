/** The part of a node that the network knows. */
export interface Endpoint {
  readonly index: number
  readonly id: string
  /** A hash of the id. Unlike the index, it does not depend on which other nodes exist. */
  readonly key: number
}
