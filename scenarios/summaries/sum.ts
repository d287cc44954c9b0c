export function sumOf<Item>(items: Iterable<Item>, valueOf: (item: Item) => number): number {
  return [...items].reduce((sum, item) => sum + valueOf(item), 0)
}
