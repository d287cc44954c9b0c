/** `1 file`, `2 files`. */
export function counted(count: number, one: string, many = `${one}s`): string {
  return `${count} ${count === 1 ? one : many}`
}

export function sumOf<Item>(items: Iterable<Item>, valueOf: (item: Item) => number): number {
  return [...items].reduce((sum, item) => sum + valueOf(item), 0)
}
