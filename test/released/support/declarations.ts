/**
 * Compares the public types of two builds member by member. Plain assignability would not do: it rejects every class with a
 * private member, and one accepted change would hide all later ones in the types that contain it.
 */
import { join } from 'node:path'
import { getLibFiles, libFolderInMemoryPath, ts } from '@ts-morph/common'
import { ROOT } from '../../support/compiler.ts'
import { entryPoints } from './interface.ts'

/** Something that can stop a program from compiling. */
export interface TypeChange {
  /** The innermost named type, or else the export. */
  readonly owner: string
  readonly path: readonly string[]
  readonly kind: 'removed' | 'required' | 'optional' | 'widened' | 'narrowed'
  /** The member that a union has gained or lost. */
  readonly member?: string
}

/** Whether a user's program gets a value from Petrel, or gives one to it. */
type Use = 'reads' | 'writes'
type Place = Pick<TypeChange, 'owner' | 'path'>

const OPTIONS: ts.CompilerOptions = {
  strict: true,
  module: ts.ModuleKind.NodeNext,
  target: ts.ScriptTarget.ES2022,
  lib: ['lib.es2022.d.ts'],
  types: ['node'],
  typeRoots: [join(ROOT, 'node_modules/@types')],
}
/** Ends the expansion of a generic type that refers to itself with other arguments. */
const MAX_DEPTH = 40

/** One program with the entry points of all these packages, so that their types can be compared. */
export function programOf(roots: readonly string[]): ts.Program {
  const libraries = new Map(getLibFiles().map(({ fileName, text }) => [`${libFolderInMemoryPath}/${fileName}`, text]))
  const host = ts.createCompilerHost(OPTIONS)
  host.getDefaultLibLocation = () => libFolderInMemoryPath
  host.readFile = (path) => libraries.get(path) ?? ts.sys.readFile(path)
  const files = roots.flatMap((root) => Object.values(entryPoints({ root })).map(({ types }) => types))
  return ts.createProgram(files, OPTIONS, host)
}

export function typeChanges(program: ts.Program, olderRoot: string, newerRoot: string): readonly TypeChange[] {
  const checker = program.getTypeChecker()
  const exportsOf = (file: string | undefined): ReadonlyMap<string, ts.Symbol> => {
    const symbols = file ? checker.getExportsOfModule(checker.getSymbolAtLocation(program.getSourceFile(file)!)!) : []
    return new Map(
      symbols.map((one) => [one.name, one.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(one) : one]),
    )
  }
  const comparison = new Comparison(checker)
  for (const [entry, { types }] of Object.entries(entryPoints({ root: olderRoot }))) {
    const newer = exportsOf(entryPoints({ root: newerRoot })[entry]?.types)
    for (const [name, symbol] of exportsOf(types)) comparison.exports(name, symbol, newer.get(name))
  }
  return [...new Map(comparison.changes.map((change) => [describeChange(change), change])).values()]
}

export function describeChange({ owner, path, kind, member }: TypeChange): string {
  return `${[owner, ...path].join('.')}: ${kind}${member === undefined ? '' : ` by ${member}`}`
}

const isOwn = (symbol: ts.Symbol | undefined): boolean =>
  symbol?.declarations?.some((one) => !one.getSourceFile().fileName.includes('/node_modules/')) === true
const isOptional = ({ flags }: ts.Symbol): boolean => (flags & ts.SymbolFlags.Optional) !== 0
const isObject = ({ flags }: ts.Type): boolean => (flags & (ts.TypeFlags.Object | ts.TypeFlags.Intersection)) !== 0
const isCallable = (type: ts.Type): boolean => type.getCallSignatures().length > 0
const membersOf = (type: ts.Type): readonly ts.Type[] => (type.isUnion() ? type.types : [type])
const within = ({ owner, path }: Place, name: string): Place => ({ owner, path: [...path, name] })

function isPrivate({ name, valueDeclaration }: ts.Symbol): boolean {
  const modifiers = valueDeclaration === undefined ? 0 : ts.getCombinedModifierFlags(valueDeclaration)
  return name.startsWith('#') || (modifiers & ts.ModifierFlags.NonPublicAccessibilityModifier) !== 0
}

function nameOf({ aliasSymbol, symbol }: ts.Type): string | undefined {
  const named = ts.SymbolFlags.TypeAlias | ts.SymbolFlags.Interface | ts.SymbolFlags.Class
  return [aliasSymbol, symbol].find((one) => isOwn(one) && one!.flags & named)?.name
}

class Comparison {
  readonly changes: TypeChange[] = []
  private readonly checker: ts.TypeChecker
  private readonly seen: Record<Use, Map<ts.Type, Set<ts.Type>>> = { reads: new Map(), writes: new Map() }
  private depth = 0

  constructor(checker: ts.TypeChecker) {
    this.checker = checker
  }

  exports(name: string, older: ts.Symbol, newer: ts.Symbol | undefined): void {
    const { checker } = this
    const place = { owner: name, path: [] }
    if (newer === undefined) return void this.changes.push({ ...place, kind: 'removed' })
    if (older.flags & ts.SymbolFlags.Value)
      this.types(checker.getTypeOfSymbol(older), checker.getTypeOfSymbol(newer), place, 'reads')
    if (older.flags & ts.SymbolFlags.Type)
      for (const use of ['reads', 'writes'] as const)
        this.types(checker.getDeclaredTypeOfSymbol(older), checker.getDeclaredTypeOfSymbol(newer), place, use)
  }

  private types(older: ts.Type, newer: ts.Type, outer: Place, use: Use): void {
    if (older === newer || this.depth === MAX_DEPTH) return
    const name = nameOf(this.checker.getNonNullableType(older))
    const place = name !== undefined && older.isUnion() ? { owner: name, path: [] } : outer
    const [from, to] = use === 'reads' ? [newer, older] : [older, newer]
    this.depth++
    for (const member of membersOf(from)) {
      const partner = this.partnerOf(member, membersOf(to))
      if (partner !== undefined) {
        if (use === 'reads') this.objects(partner, member, place, use)
        else this.objects(member, partner, place, use)
      } else if (!this.fits(member, to) && !(use === 'reads' && this.isNewVariant(member, older)))
        this.changes.push({ ...place, kind: use === 'reads' ? 'widened' : 'narrowed', member: this.labelOf(member) })
    }
    this.depth--
  }

  /** Kinds of fault, message and result may be added. An exported union of strings may not grow, as it can key a `Record`. */
  private isNewVariant(member: ts.Type, union: ts.Type): boolean {
    const isTagged = (type: ts.Type): boolean => this.tagsOf(type).size > 0
    if (isTagged(member)) return membersOf(union).some(isTagged)
    return member.isStringLiteral() && membersOf(union).some((one) => one.isStringLiteral()) && this.depth > 1
  }

  /** The type parameters of two builds are never assignable to each other. */
  private fits(type: ts.Type, target: ts.Type): boolean {
    const isGeneric = ({ flags }: ts.Type): boolean => (flags & ts.TypeFlags.Instantiable) !== 0
    if (isGeneric(type) && membersOf(target).some(isGeneric)) return true
    return this.checker.isTypeAssignableTo(type, target)
  }

  /** The literal values that each required property can have, by which the members of a union are told apart. */
  private tagsOf(type: ts.Type): ReadonlyMap<string, readonly ts.Type[]> {
    const required = type.getProperties().filter((one) => isOwn(one) && !isOptional(one))
    const values = required.map((one) => [one.name, membersOf(this.checker.getTypeOfSymbol(one))] as const)
    return new Map(values.filter(([, all]) => all.every(({ flags }) => flags & ts.TypeFlags.Literal)))
  }

  private labelOf(type: ts.Type): string {
    const [tag] = this.tagsOf(type).values()
    return nameOf(type) ?? this.checker.typeToString(tag?.[0] ?? type)
  }

  /** The object type among `candidates` that is the other version of this one. */
  private partnerOf(given: ts.Type, candidates: readonly ts.Type[]): ts.Type | undefined {
    const objects = candidates.filter(isObject)
    if (!isObject(given)) return undefined
    if (objects.includes(given)) return given
    const isFromLibrary = ({ symbol }: ts.Type): boolean =>
      !isOwn(symbol) && (symbol?.flags & ts.SymbolFlags.Interface) > 0
    const tags = [...this.tagsOf(given)]
    const isAlike = (other: ts.Type): boolean => {
      if (this.checker.isArrayLikeType(given) && this.checker.isArrayLikeType(other)) return true
      if (isFromLibrary(given) || isFromLibrary(other)) return given.symbol === other.symbol
      if (isCallable(given) !== isCallable(other)) return false
      const theirs = this.tagsOf(other)
      return tags.every(([key, values]) => theirs.get(key)?.some((value) => values.includes(value)) ?? true)
    }
    const keysOf = (type: ts.Type): string[] => type.getProperties().map(({ name }) => name)
    const distanceTo = (other: ts.Type): number =>
      [...keysOf(given), ...keysOf(other)].filter((key) => !given.getProperty(key) || !other.getProperty(key)).length
    const alike = objects.filter(isAlike).sort((a, b) => distanceTo(a) - distanceTo(b))
    const textOf = (type: ts.Type): string =>
      this.checker.typeToString(type, undefined, ts.TypeFormatFlags.NoTruncation)
    return (alike.length > 1 ? alike.find((other) => textOf(other) === textOf(given)) : undefined) ?? alike[0]
  }

  private objects(older: ts.Type, newer: ts.Type, outer: Place, use: Use): void {
    const { checker } = this
    const partners = this.seen[use].get(older) ?? new Set()
    if (older === newer || partners.has(newer)) return
    this.seen[use].set(older, partners.add(newer))
    const name = nameOf(older)
    const place = name === undefined ? outer : { owner: name, path: [] }
    if (checker.isArrayLikeType(older)) {
      const [from, to] = use === 'reads' ? [newer, older] : [older, newer]
      if (to.getProperty('push') && !from.getProperty('push'))
        this.changes.push({ ...within(place, 'push'), kind: 'removed' })
      return this.types(older.getNumberIndexType()!, newer.getNumberIndexType()!, place, use)
    }
    if (older.symbol === newer.symbol && (older as ts.ObjectType).objectFlags & ts.ObjectFlags.Reference) {
      const [before, now] = [older, newer].map((type) => checker.getTypeArguments(type as ts.TypeReference))
      return before!.forEach((argument, index) => this.types(argument, now![index]!, place, use))
    }
    // Users get the instances of a class from Petrel, and do not write their own.
    if (use === 'writes' && older.symbol?.flags & ts.SymbolFlags.Class) return
    this.properties(older, newer, place, use)
    for (const kind of [ts.SignatureKind.Call, ts.SignatureKind.Construct]) {
      const overloads = checker.getSignaturesOfType(newer, kind)
      // `Parameters` and `ReturnType` read the last overload, so a new one must come before the released ones.
      for (const [index, signature] of [...checker.getSignaturesOfType(older, kind)].reverse().entries())
        this.signatures(signature, overloads.at(-1 - index), place, use)
    }
    const [oldValues, newValues] = [older.getStringIndexType(), newer.getStringIndexType()]
    if (oldValues && newValues) this.types(oldValues, newValues, place, use)
  }

  private properties(older: ts.Type, newer: ts.Type, place: Place, use: Use): void {
    const { checker } = this
    // The name of a property whose key is a symbol is different in each build.
    const publicOf = (type: ts.Type): ts.Symbol[] =>
      type.getProperties().filter((one) => !isPrivate(one) && !one.name.startsWith('__@'))
    for (const before of publicOf(older)) {
      const now = newer.getProperty(before.name)
      const at = within(place, before.name)
      if (now === undefined || isPrivate(now)) this.changes.push({ ...at, kind: 'removed' })
      else if (use === 'reads' && isOptional(now) && !isOptional(before)) this.changes.push({ ...at, kind: 'optional' })
      else if (use === 'writes' && isOptional(before) && !isOptional(now))
        this.changes.push({ ...at, kind: 'required' })
      else this.types(checker.getTypeOfSymbol(before), checker.getTypeOfSymbol(now), at, use)
    }
    const added = publicOf(newer).filter((one) => !isOptional(one) && older.getProperty(one.name) === undefined)
    if (use === 'writes') for (const { name } of added) this.changes.push({ ...within(place, name), kind: 'required' })
  }

  private signatures(older: ts.Signature, newer: ts.Signature | undefined, place: Place, use: Use): void {
    const { checker } = this
    if (newer === undefined) return void this.changes.push({ ...within(place, 'call'), kind: 'removed' })
    for (const [index, before] of older.parameters.entries()) {
      const [now, at] = [newer.parameters[index], within(place, before.name)]
      if (now === undefined) this.changes.push({ ...at, kind: 'removed' })
      else
        this.types(
          checker.getTypeOfSymbol(before),
          checker.getTypeOfSymbol(now),
          at,
          use === 'reads' ? 'writes' : 'reads',
        )
    }
    for (const { name, valueDeclaration } of use === 'reads' ? newer.parameters.slice(older.parameters.length) : []) {
      const { questionToken, dotDotDotToken } = valueDeclaration as ts.ParameterDeclaration
      if (!questionToken && !dotDotDotToken) this.changes.push({ ...within(place, name), kind: 'required' })
    }
    const before = older.getReturnType()
    // A caller that gives no type argument gets its default.
    const now = before.isTypeParameter()
      ? newer.getReturnType()
      : (newer.getReturnType().getDefault() ?? newer.getReturnType())
    if (use === 'writes' || before !== checker.getVoidType()) this.types(before, now, within(place, 'result'), use)
  }
}
