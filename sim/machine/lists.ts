/** Removes the first items. Unlike `splice` and a new list, this allocates nothing: for lists that fill and empty all the time. */
export function removeFirst(items: unknown[], count: number): void {
  for (let place = count; place < items.length; place++) items[place - count] = items[place]
  for (let left = count; left > 0; left--) items.pop()
}
