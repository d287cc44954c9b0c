import type { ClusterView, NodeView, Property } from '../../../checks/property.ts'
import type { Parts, Row } from '../parts/parts.ts'

/** Shows states to properties, and observes what they read. */
export class Views {
  /** The properties that have asked for `view.truth`, which a model check does not have. */
  readonly needTruth = new Set<Property>()
  /** The property that is being evaluated. */
  reader: Property | undefined
  private readonly parts: Parts
  private readonly shown: NodeView[] = []
  private readonly plainView: ClusterView
  private readonly recordingView: ClusterView
  private row: Row = new Int32Array(0)
  private placesRead: Set<number> | undefined

  constructor(parts: Parts) {
    this.parts = parts
    this.plainView = this.createView({ value: this.shown })
    this.recordingView = this.createView({ get: () => parts.names.map((_, place) => this.read(place)) })
  }

  /** Returns a view that is valid until the next one is requested. */
  show(row: Row): ClusterView {
    const { nodes, names } = this.parts
    this.row = row
    this.placesRead = undefined
    this.reader = undefined
    for (let place = 0; place < names.length; place++) this.shown[place] = nodes.all[row[place]!]!.visible.view
    return this.plainView
  }

  /** Like `show`, and the view adds the index of each node that is read to `placesRead`. */
  record(row: Row, placesRead: Set<number>): ClusterView {
    this.row = row
    this.placesRead = placesRead
    return this.recordingView
  }

  /** Rethrows an error of a property, unless it comes from using the missing `view.truth`. That leaves it not judged. */
  excuseMissingTruth(property: Property, error: unknown): undefined {
    if (error instanceof TypeError && this.needTruth.has(property)) return undefined
    throw error
  }

  private read(place: number): NodeView {
    this.placesRead?.add(place)
    return this.parts.nodes.all[this.row[place]!]!.visible.view
  }

  /** The getters are enumerable, so that a property that spreads the view counts as reading everything. */
  private createView(nodes: PropertyDescriptor): ClusterView {
    const node = (id: string): NodeView | undefined => {
      const place = this.parts.places.get(id)
      return place === undefined ? undefined : this.read(place)
    }
    const readTruth = (): undefined => {
      if (this.reader !== undefined) this.needTruth.add(this.reader)
    }
    const observed = { nodes: { ...nodes, enumerable: true }, truth: { get: readTruth, enumerable: true } }
    return Object.defineProperties({ nowMs: 0, node }, observed) as ClusterView
  }
}
