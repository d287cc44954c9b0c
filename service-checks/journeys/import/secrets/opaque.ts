/** Finds the words that no person would have chosen. That alone makes none of them a credential. */

const UUID = '[\\da-f]{8}(?:-[\\da-f]{4}){3}-[\\da-f]{12}'
/** A UUID is a word of its own, because services build keys such as `user-UUID` from ids. */
const WORD = new RegExp(`${UUID}|(?:(?!${UUID})[\\w+-])+`, 'gi')
/** Base64 that is too long for a credential, on one line or on several. */
const ENCODED_FILE = /(?<![\w+/-])(?:[\w+/-]{200,}|(?:[\w+/]{60,80}\r?\n){3,}[\w+/]*)/g
export const IS_UUID = new RegExp(`^${UUID}$`, 'i')

const MIN_LENGTH = 12
/** From this length on, one number inside a word is enough. Shorter ones are often names such as `oauth2callback`. */
const LONG_WORD_LENGTH = 20
/** In names such as `getUserByName`, a part has four letters on average. In random text it has two. */
const MAX_RANDOM_PART_LENGTH = 2.6
/** Two in five letters of a language are vowels, and one in five of random text. */
const MAX_RANDOM_VOWEL_SHARE = 0.3

function count(text: string, pattern: RegExp): number {
  return text.match(pattern)?.length ?? 0
}

function isOpaque(word: string): boolean {
  if (word.length < MIN_LENGTH) return false
  const switches = count(word, /[a-z](?=\d)|\d(?=[a-z])/gi)
  if (IS_UUID.test(word) || switches >= (word.length < LONG_WORD_LENGTH ? 3 : 2)) return true
  return word.split(/[_\d-]+/).some((letters) => {
    if (letters.length < MIN_LENGTH) return false
    const partLength = letters.length / count(letters, /[A-Z]?[a-z]+|[A-Z]+(?![a-z])/g)
    const vowelShare = count(letters, /[aeiou]/gi) / letters.length
    return (
      partLength < MAX_RANDOM_PART_LENGTH || (letters.length >= LONG_WORD_LENGTH && vowelShare < MAX_RANDOM_VOWEL_SHARE)
    )
  })
}

export function opaqueWordsOf(text: string): string[] {
  return text.length < MIN_LENGTH ? [] : (text.replaceAll(ENCODED_FILE, ' ').match(WORD) ?? []).filter(isOpaque)
}

export function looksRandom(text: string): boolean {
  return opaqueWordsOf(text).length > 0
}
