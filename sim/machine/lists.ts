/** Removes the first `count` items. Unlike `splice`, it does not allocate, which matters for busy queues. */
export function removeFirst(items: unknown[], count: number): void {
  for (let place = count; place < items.length; place++) items[place - count] = items[place]
  for (let left = count; left > 0; left--) items.pop()
}

/** Builds an array from its indexes, several times faster than `Array.from({ length }, …)`. */
export function tabulate<Item>(length: number, itemAt: (place: number) => Item): Item[] {
  const items: Item[] = []
  for (let place = 0; place < length; place++) items.push(itemAt(place))
  return items
}
