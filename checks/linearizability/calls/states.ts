import { canonical } from '../../plain.ts'

/** Making and identifying a state of this many characters takes about as long as a step that needs no model. */
export const CHARACTERS_PER_STEP = 10

/** The states of a model, numbered from 0 in the order of their first appearance; equal contents are one state. */
export class States<State> {
  /** The total size of the states that have been identified. */
  characters = 0
  private readonly list: State[] = []
  private readonly primitives = new Map<unknown, number>()
  private readonly objects = new Map<string | number, number>()
  private readonly identity: (state: State) => string | number

  constructor(identity?: (state: State) => string | number) {
    this.identity = identity ?? canonical
  }

  at(number: number): State {
    return this.list[number]!
  }

  numberOf(state: State): number {
    if (typeof state !== 'object' || state === null) return this.numberIn(this.primitives, state, state)
    const identity = this.identity(state)
    if (typeof identity === 'string') this.characters += identity.length
    return this.numberIn(this.objects, identity, state)
  }

  private numberIn<Key>(numbers: Map<Key, number>, key: Key, state: State): number {
    const known = numbers.get(key)
    if (known !== undefined) return known
    numbers.set(key, this.list.length)
    return this.list.push(state) - 1
  }
}
