import type { BrokerState, ExchangeState } from '../state/state.ts'
import { PREDECLARED_EXCHANGES } from '../state/topology-state.ts'

/** Returns the queues that match a routing key, or undefined if the exchange does not exist. */
export function route(state: BrokerState, exchange: string, routingKey: string): readonly string[] | undefined {
  if (exchange === '') return state.queues.has(routingKey) ? [routingKey] : []
  const found = state.exchanges.get(exchange)
  if (found !== undefined) return boundQueues(found, routingKey)
  return PREDECLARED_EXCHANGES.has(exchange) ? [] : undefined
}

function boundQueues({ exchange, bindings }: ExchangeState, routingKey: string): readonly string[] {
  if (exchange.kind === 'direct') return bindings.get(routingKey) ?? []
  const words = wordsOf(routingKey)
  const queues = new Set<string>()
  for (const [pattern, bound] of bindings) {
    if (exchange.kind === 'topic' && !fits(wordsOf(pattern), words)) continue
    for (const queue of bound) queues.add(queue)
  }
  return [...queues]
}

/** Splits a topic key. An empty key has no words. */
function wordsOf(key: string): readonly string[] {
  return key === '' ? [] : key.split('.')
}

/** Matches a topic pattern by dynamic programming. `*` matches one word, and `#` any number. */
export function fits(pattern: readonly string[], words: readonly string[]): boolean {
  /** `fitting[n]` is whether the pattern so far matches the first n words. */
  let fitting = [true, ...words.map(() => false)]
  for (const part of pattern) {
    const next = [part === '#' && fitting[0]!]
    for (const [place, word] of words.entries())
      next.push(part === '#' ? next[place]! || fitting[place + 1]! : fitting[place]! && (part === '*' || part === word))
    fitting = next
  }
  return fitting.at(-1)!
}
