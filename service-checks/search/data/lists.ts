/** The multiset difference `items − others`. */
export function minus<Item>(
  items: readonly Item[],
  others: readonly Item[],
  keyOf: (item: Item) => string = JSON.stringify,
): Item[] {
  const counts = new Map<string, number>()
  for (const key of others.map((item) => keyOf(item))) counts.set(key, (counts.get(key) ?? 0) + 1)
  return items.filter((item) => {
    const key = keyOf(item)
    const count = counts.get(key) ?? 0
    counts.set(key, count - 1)
    return count <= 0
  })
}

export function unique<Item>(items: Iterable<Item>): Item[] {
  return [...new Set(items)]
}

/** Removes items that are equal as JSON. */
export function distinct<Item>(items: readonly Item[]): Item[] {
  return [...new Map(items.map((item) => [JSON.stringify(item), item])).values()]
}

/** Sorts by several numbers, of which the first that differs decides. Equal items keep their order. */
export function sortedBy<Item>(items: readonly Item[], ranksOf: (item: Item) => readonly number[]): Item[] {
  const ranked = items.map((item) => ({ item, ranks: ranksOf(item) }))
  ranked.sort((a, b) => a.ranks.map((rank, index) => rank - b.ranks[index]!).find((gap) => gap !== 0) ?? 0)
  return ranked.map(({ item }) => item)
}
