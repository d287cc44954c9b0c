/**
 * Case and accent folding for Latin, Greek and Cyrillic. Each group is a plain lower-case letter followed by its
 * variants. The platform's own tables are avoided because they differ between Node versions.
 */
const FOLDED: readonly string[] = [
  'aAªÀÁÂÃÄÅàáâãäåĀāĂăĄąǍǎǞǟǠǡǺǻȀȁȂȃȦȧḀḁẠạẢảẤấẦầẨẩẪẫẬậẮắẰằẲẳẴẵẶặ bBḂḃḄḅḆḇ cCÇçĆćĈĉĊċČčḈḉ dDđĐĎďḊḋḌḍḎḏḐḑḒḓ',
  'eEÈÉÊËèéêëĒēĔĕĖėĘęĚěȄȅȆȇȨȩḔḕḖḗḘḙḚḛḜḝẸẹẺẻẼẽẾếỀềỂểỄễỆệ fFḞḟ gGĜĝĞğĠġĢģǦǧǴǵḠḡ hHħĦĤĥȞȟḢḣḤḥḦḧḨḩḪḫẖ',
  'iIÌÍÎÏìíîïĨĩĪīĬĭĮįİıǏǐȈȉȊȋḬḭḮḯỈỉỊị jJĴĵǰ kKĶķǨǩḰḱḲḳḴḵ lLłŁĹĺĻļĽľḶḷḸḹḺḻḼḽ mMḾḿṀṁṂṃ nNÑñŃńŅņŇňǸǹṄṅṆṇṈṉṊṋ',
  'oOøØǾǿºÒÓÔÕÖòóôõöŌōŎŏŐőƠơǑǒǪǫǬǭȌȍȎȏȪȫȬȭȮȯȰȱṌṍṎṏṐṑṒṓỌọỎỏỐốỒồỔổỖỗỘộỚớỜờỞởỠỡỢợ pPṔṕṖṗ qQ rRŔŕŖŗŘřȐȑȒȓṘṙṚṛṜṝṞṟ',
  'sSŚśŜŝŞşŠšſȘșṠṡṢṣṤṥṦṧṨṩẛ tTŧŦŢţŤťȚțṪṫṬṭṮṯṰṱẗ uUÙÚÛÜùúûüŨũŪūŬŭŮůŰűŲųƯưǓǔǕǖǗǘǙǚǛǜȔȕȖȗṲṳṴṵṶṷṸṹṺṻỤụỦủỨứỪừỬửỮữỰự vVṼṽṾṿ',
  'wWŴŵẀẁẂẃẄẅẆẇẈẉẘ xXẊẋẌẍ yYÝýÿŶŷŸȲȳẎẏẙỲỳỴỵỶỷỸỹ zZŹźŻżŽžẐẑẒẓẔẕ ßẞ æÆǢǣǼǽ ðÐ þÞ ŋŊ œŒ ƀɃ ƃƂ ƅƄ ƈƇ',
  'ƌƋ ƒƑ ƕǶ ƙƘ ƚȽ ƞȠ ƣƢ ƥƤ ƨƧ ƭƬ ƴƳ ƶƵ ƹƸ ƽƼ ƿǷ ǝƎ ǥǤ ȝȜ ȣȢ ȥȤ ȼȻ ɂɁ ɇɆ ɉɈ ɋɊ ɍɌ ɏɎ ɓƁ ɔƆ ɖƉ ɗƊ əƏ ɛƐ ɠƓ ɣƔ ɨƗ ɩƖ',
  'ɯƜ ɲƝ ɵƟ ʀƦ ʃƩ ʈƮ ʉɄ ʊƱ ʋƲ ʌɅ ʒƷǮǯ ͱͰ ͳͲ ͷͶ ͻϽ ͼϾ ͽϿ αΆΑάἀἁἂἃἄἅἆἇἈἉἊἋἌἍἎἏὰάᾀᾁᾂᾃᾄᾅᾆᾇᾈᾉᾊᾋᾌᾍᾎᾏᾰᾱᾲᾳᾴᾶᾷᾸᾹᾺΆᾼ βΒϐ γΓ',
  'δΔ εΈΕέϵἐἑἒἓἔἕἘἙἚἛἜἝὲέῈΈ ζΖ ηΉΗήἠἡἢἣἤἥἦἧἨἩἪἫἬἭἮἯὴήᾐᾑᾒᾓᾔᾕᾖᾗᾘᾙᾚᾛᾜᾝᾞᾟῂῃῄῆῇῊΉῌ θΘϑϴ',
  'ιΊΐΙΪίϊἰἱἲἳἴἵἶἷἸἹἺἻἼἽἾἿὶίιῐῑῒΐῖῗῘῙῚΊ κΚϰ λΛ μµΜ νΝ ξΞ οΌΟόὀὁὂὃὄὅὈὉὊὋὌὍὸόῸΌ πΠϖ ρΡϱῤῥῬ σΣςϲϹ τΤ',
  'υΎΥΫΰϋύϒϓϔὐὑὒὓὔὕὖὗὙὛὝὟὺύῠῡῢΰῦῧῨῩῪΎ φΦϕ χΧ ψΨ ωΏΩώὠὡὢὣὤὥὦὧὨὩὪὫὬὭὮὯὼώᾠᾡᾢᾣᾤᾥᾦᾧᾨᾩᾪᾫᾬᾭᾮᾯῲῳῴῶῷῺΏῼ ϗϏ ϙϘ ϛϚ ϝϜ ϟϞ ϡϠ ϣϢ',
  'ϥϤ ϧϦ ϩϨ ϫϪ ϭϬ ϯϮ ϳͿ ϸϷ ϻϺ аАӐӑӒӓ бБ вВ гЃГѓ дД еЀЁЕѐёӖӗ жЖӁӂӜӝ зЗӞӟ иЍИЙйѝӢӣӤӥ кЌКќ лЛ мМ нН оОӦӧ пП рР сС тТ',
  'уЎУўӮӯӰӱӲӳ фФ хХ цЦ чЧӴӵ шШ щЩ ъЪ ыЫӸӹ ьЬ эЭӬӭ юЮ яЯ ђЂ єЄ ѕЅ іІЇї јЈ љЉ њЊ ћЋ џЏ ѡѠ ѣѢ ѥѤ ѧѦ ѩѨ ѫѪ ѭѬ ѯѮ ѱѰ ѳѲ',
  'ѵѴѶѷ ѹѸ ѻѺ ѽѼ ѿѾ ҁҀ ҋҊ ҍҌ ҏҎ ґҐ ғҒ ҕҔ җҖ ҙҘ қҚ ҝҜ ҟҞ ҡҠ ңҢ ҥҤ ҧҦ ҩҨ ҫҪ ҭҬ үҮ ұҰ ҳҲ ҵҴ ҷҶ ҹҸ һҺ ҽҼ ҿҾ ӄӃ ӆӅ ӈӇ ӊӉ',
  'ӌӋ ӎӍ ӏӀ ӕӔ әӘӚӛ ӡӠ өӨӪӫ ӷӶ ӻӺ ӽӼ ӿӾ ԁԀ ԃԂ ԅԄ ԇԆ ԉԈ ԋԊ ԍԌ ԏԎ ԑԐ ԓԒ ԕԔ ԗԖ ԙԘ ԛԚ ԝԜ ԟԞ ԡԠ ԣԢ ԥԤ ԧԦ ԩԨ ԫԪ ԭԬ ԯԮ ỻỺ',
  'ỽỼ ỿỾ ⱥȺ ⱦȾ',
  // Arabic alef, waw and yeh, with and without hamza.
  '\u0627\u0622\u0623\u0625\u0671 \u0648\u0624 \u064a\u0626',
]

/** Maps each plain letter to itself and its variants. */
export const VARIANTS: ReadonlyMap<string, string> = new Map(
  FOLDED.flatMap((row) => row.split(' ')).map((letters) => [letters[0]!, letters]),
)

/** Maps each variant to its plain letter. */
export const PLAIN_LETTERS: ReadonlyMap<string, string> = new Map(
  [...VARIANTS].flatMap(([plain, letters]) => [...letters].map((letter) => [letter, plain])),
)

/** Letters that are equivalent to a pair of letters. */
export const DIGRAPHS: ReadonlyMap<string, string> = new Map([
  ['ß', 'ss'],
  ['æ', 'ae'],
  ['œ', 'oe'],
])
