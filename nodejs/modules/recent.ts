const MAX_ENTRIES = 500

/** A bounded cache for code that programs generate, since every run may add more. */
export class Recent<Value> {
  private readonly entries = new Map<string, Value>()

  get(key: string, make: () => Value): Value {
    const value = this.entries.get(key) ?? make()
    this.entries.delete(key)
    this.entries.set(key, value)
    if (this.entries.size > MAX_ENTRIES) this.entries.delete(this.entries.keys().next().value!)
    return value
  }
}
