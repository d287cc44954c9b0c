/** Removes the first items. Unlike `splice` and a new list, this allocates nothing: for lists that fill and empty all the time. */
export function removeFirst(items: unknown[], count: number): void {
  for (let place = count; place < items.length; place++) items[place - count] = items[place]
  for (let left = count; left > 0; left--) items.pop()
}

/** As `Array.from({ length }, itemAt)`, which takes several times as long: for what is made often. */
export function tabulate<Item>(length: number, itemAt: (place: number) => Item): Item[] {
  const items: Item[] = []
  for (let place = 0; place < length; place++) items.push(itemAt(place))
  return items
}
