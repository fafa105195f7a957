// SPDX-License-Identifier: GPL-3.0-or-later
// The layout of a document. All texts come as data, and are set as text: none is markup.

#let data = json(bytes(sys.inputs.data))
#let compact = data.at("compact", default: false)
// Of a long document: "front", "chapter", "continued" or "footers". See long_pdf.py.
#let part = data.at("part", default: none)
#let soft = luma(30%)
#let hair = 0.4pt + luma(55%)
#let fine = 0.3pt + luma(80%)
#let rule = 0.8pt + black
#let warn = rgb("#8a1212")
#let accent = rgb(data.colours.accent)

// Words of data may be longer than a line: they break anywhere.
#let breaking(body) = {
  show regex("\S{28,}"): word => word.text.clusters().join("\u{200b}")
  body
}

// One line, cut where it does not fit.
#let fitted(words) = layout(size => {
  let fits(text) = measure(text).width <= size.width
  if fits(words) { words } else {
    let parts = words.clusters()
    let (low, high) = (0, parts.len())
    while high - low > 1 {
      let middle = calc.quo(low + high, 2)
      if fits(parts.slice(0, middle).join() + "…") { low = middle } else { high = middle }
    }
    parts.slice(0, calc.max(low, 1)).join() + "…"
  }
})

#set document(
  title: if data.stamp != "" { data.stamp + " – " + data.title } else { data.title },
  description: data.event + " – " + data.election,
)
#set text(font: "Libertinus Serif", size: if compact { 9.5pt } else { 10.5pt }, lang: data.language, hyphenate: true, overhang: false)
#set par(justify: true, leading: 0.62em, spacing: 0.9em)
#let footer(number, pages) = {
  set text(size: 8.5pt, fill: soft)
  line(length: 100%, stroke: hair)
  v(-2mm)
  grid(
    columns: (1fr, auto),
    {
      [#data.electionLabel ]
      let is-whole = data.at("wholeFingerprint", default: false)
      if is-whole { linebreak() }
      text(font: "DejaVu Sans Mono", size: 7pt, if is-whole { data.fingerprint } else { data.fingerprint.slice(0, 19) + " …" })
      if data.stamp != "" { text(fill: warn, weight: "bold", "   " + data.stamp) }
    },
    data.page.at(0) + str(number) + data.page.at(1) + str(pages) + data.page.at(2),
  )
}
#set page(
  paper: "a4",
  margin: (x: 21mm, top: if compact { 20mm } else { 24mm }, bottom: 22mm),
  header-ascent: 8mm,
  header: context if here().page() > 1 or part in ("chapter", "continued") {
    set text(size: 8.5pt, fill: soft)
    let here-page = here().page()
    let before = query(<chapter>).filter(one => one.location().page() <= here-page)
    let now = if before.len() == 0 { data.title } else { before.last().value }
    grid(columns: (3fr, 2fr), column-gutter: 6mm, fitted(data.event), align(right, fitted(now)))
    v(-2mm)
    line(length: 100%, stroke: hair)
  },
  footer: if part == none { context footer(here().page(), counter(page).final().first()) },
  foreground: if data.stamp != "" {
    place(center + horizon, rotate(-52deg, pdf.artifact(box(width: 24cm, align(center, par(justify: false, text(
      size: 44pt, weight: "bold", hyphenate: false, fill: rgb(138, 18, 18, 34), data.stamp,
    )))))))
  },
)
#show heading: set text(hyphenate: false)
#show heading: set par(justify: false)
#show heading.where(level: 1): one => align(center, block(below: 0.7em, text(size: 17pt, one.body)))
#show heading.where(level: 2): one => block(
  above: if compact { 1.2em } else { 1.7em }, below: 0.8em, width: 100%, inset: (bottom: 0.25em), stroke: (bottom: hair), sticky: true,
  text(size: 11.5pt, one.body),
)
#show raw: set text(font: "DejaVu Sans Mono")

// A fingerprint in lines of eight groups.
#let code-lines(words) = {
  set text(font: "DejaVu Sans Mono", size: 0.84em, hyphenate: false)
  words.split(" ").chunks(8).map(group => group.join(" ")).join(linebreak())
}

#let cell-body(cell) = {
  let body = if cell.code { code-lines(cell.text) } else { cell.text }
  if cell.strong { strong(body) } else { body }
}

// Lets a query find the page of a row that is never divided between pages.
#let row-mark(is-located, y) = if is-located [#metadata(y)<row>]

#let longest-whole = 300 // bytes of a text that is never divided between pages
// Whether a table is set on one page: a long one is divided, and its head repeated.
#let is-short(table) = {
  let sizes = table.rows.flatten().map(cell => cell.text.len())
  table.rows.len() <= (if compact { 8 } else { 26 }) and sizes.sum(default: 0) < 2000 and calc.max(0, ..sizes) < longest-whole
}
#let width-of(column) = if column.width == 0 { auto } else { column.width * 1fr }

// In a table of many columns, a long heading of figures takes two lines, which leaves room for the names.
#let column-title(column, table) = {
  let words = column.title.split(" ")
  let is-stacked = table.columns.len() > 6 and not table.wide and column.number and words.len() == 2 and column.title.len() > 13
  if is-stacked { words.join("\n") } else { column.title }
}

#let data-table(one, size: if compact { 9pt } else { 9.5pt }) = {
  set text(size: size, number-width: "tabular", number-type: "lining", hyphenate: false)
  set par(justify: false, leading: 0.5em)
  let last = one.rows.len()
  let is-located = one.at("located", default: false)
  let longest-cell = longest-whole * if one.columns.len() == 2 { 3 } else { 1 } // wide columns hold more
  block(breakable: not is-short(one), width: 100%, above: 1em, below: 1.4em, {
  if one.captioned { block(below: 0.5em, sticky: true, text(style: "italic", fill: soft, one.caption)) }
  table(
    columns: one.columns.map(width-of),
    align: (x, _) => if one.columns.at(x).number { right } else { left },
    inset: (x, y) => (
      y: if compact { 0.33em } else { 0.42em },
      left: if x == 0 { 2pt } else { 5pt },
      right: if x == one.columns.len() - 1 and not one.wide { 2pt } else { 5pt },
    ),
    stroke: (_, y) => (
      top: if y == 0 { rule } else if y == 1 { 0.5pt } else if one.total and y == last { 0.5pt } else { fine },
      bottom: if y == last { rule },
    ),
    table.header(..one.columns.map(column => table.cell(align: bottom + if column.number { right } else { left },
      text(weight: "bold", hyphenate: false, column-title(column, one))))),
    ..one.rows.enumerate().map(((y, row)) => row.enumerate().map(((x, cell)) => {
      let body = cell-body(cell)
      if one.total and y == last - 1 { body = strong(body) }
      let fill = if one.wide and cell.strong { rgb("#e3eaed") } else { auto }
      let breakable = row.any(cell => cell.text.len() >= longest-cell)
      table.cell(fill: fill, breakable: breakable, if x == 0 and not breakable { row-mark(is-located, y) } + body)
    })).flatten(),
  )
  })
}

#let form-table(one) = {
  set text(size: 9.5pt, number-type: "lining", hyphenate: false)
  set par(justify: false, leading: 0.4em, spacing: 0.5em)
  let square = box(width: 2mm, height: 2mm, stroke: 0.4pt)
  let words(cell) = if cell.strong { strong(cell.text) } else { cell.text }
  let note(cell) = text(size: 7.5pt, cell.note)
  let is-located = one.at("located", default: false)
  // Columns do not widen, and the later ones are narrow.
  let long-words = (regex("\\p{Latin}{18,}"), regex("[!-~]{11,}"))
  // Rows of more lines than a page may hold have to be divided.
  let label(cell, x, y, lines) = table.cell(rowspan: lines, breakable: lines > 8, {
    if x == 0 and lines <= 8 { row-mark(is-located, y) }
    show long-words.at(calc.min(x, 1)): word => word.text.clusters().map(box).join()
    if cell.indented { pad(left: 5mm, words(cell)) } else { words(cell) }
    if cell.note != "" { linebreak(); note(cell) }
  })
  let room = if one.tall { 8mm } else { 4mm }
  let field(cell) = table.cell(breakable: false, fill: if cell.closed { luma(88%) }, {
    if cell.note != "" { block(below: 0pt, note(cell)) }
    block(above: 0pt, width: 100%, height: room, if cell.tick != "" {
      align(bottom + right, text(size: 6.5pt, fill: soft, [#square #cell.tick]))
    } else { align(center + horizon, words(cell)) })
  })
  block(above: 1em, below: 1.2em, table(
    columns: one.columns.map(width-of), align: left + horizon, stroke: 0.4pt + soft, inset: (x: 1.5mm, y: 1mm),
    table.header(..one.columns.map(column => table.cell(inset: 1.5mm, text(size: 8.5pt, weight: "bold", hyphenate: true, column.title)))),
    ..one.rows.enumerate().map(((y, row)) => (row.labels.enumerate().map(((x, cell)) => label(cell, x, y, row.lines.len())), row.lines.flatten().map(field))).flatten(),
  ))
}

#let badge(number, (ground, ink)) = box(
  baseline: 22%, width: 1.5em, height: 1.5em, radius: 0.75em, stroke: 0.8pt + accent, fill: rgb(ground),
  align(center + horizon, text(size: 0.85em, weight: "bold", fill: rgb(ink), number)),
)

#let bar-chart(one) = block(breakable: one.bars.len() > 12 or one.bars.any(bar => bar.name.len() >= longest-whole), width: 100%, above: 1em, below: 1.2em, {
  set text(size: 9.5pt, number-width: "tabular", number-type: "lining", hyphenate: false)
  set par(justify: false, leading: 0.45em)
  if one.captioned { block(below: 0.7em, sticky: true, text(style: "italic", fill: soft, one.caption)) }
  grid(
    columns: (auto, 5.2cm, 1fr, auto),
    column-gutter: 2.5mm,
    row-gutter: 2.2mm,
    align: (x, _) => horizon + if x == 3 { right } else { left },
    ..one.bars.map(bar => (
      badge(bar.number, bar.colours),
      bar.name,
      pdf.artifact(rect(width: 100%, height: 2.8mm, inset: 0pt, fill: rgb(data.colours.track),
        rect(width: bar.length / 1000 * 100%, height: 100%, fill: accent))),
      bar.value + " (" + bar.share + ")",
    )).flatten(),
  )
})

#let seat-chart(one) = block(breakable: false, width: 100%, above: 1em, below: 1.2em, {
  set par(justify: false)
  block(below: 0.7em, text(size: 9.5pt, style: "italic", fill: soft, one.title))
  if one.places.len() > 0 {
    let wide = if one.places.len() <= 12 { 5.6cm } else { 11cm }
    let unit = wide / one.width
    let r = one.radius * unit
    align(center, figure(alt: one.summary, box(width: wide, height: one.height * unit, {
      for seat in one.places {
        let (ground, ink) = seat.colours.map(rgb)
        if seat.outline.len() > 0 {
          place(polygon(fill: ground, stroke: 12 * unit + white, ..seat.outline.map(((x, y)) => (x * unit, y * unit))))
        }
        place(dx: seat.x * unit - r, dy: seat.y * unit - r, circle(
          radius: r, inset: 0pt, stroke: none, fill: if seat.outline.len() == 0 { ground },
          align(center + horizon, text(size: r * 0.95, weight: "bold", fill: ink, seat.number)),
        ))
      }
    })))
  }
  align(center, text(size: 9.5pt, one.summary))
})

#let profile-chart(one) = block(breakable: one.bars.len() > 12 or one.bars.any(bar => bar.name.len() >= longest-whole), width: 100%, above: 1em, below: 1.6em, {
  set text(size: 9.5pt, number-type: "lining", hyphenate: false)
  set par(justify: false, leading: 0.45em)
  let letter(part) = align(center + horizon, text(size: 8pt, weight: "bold", fill: rgb(part.ink), part.letter))
  let stacked(parts) = pdf.artifact(block(width: 100%, height: 5mm, {
    for part in parts {
      place(left + top, dx: part.start * 1%, rect(width: part.width * 1%, height: 100%, fill: rgb(part.fill), stroke: 0.6pt + white))
      if part.letter_at != none { place(left + top, dx: part.letter_at * 1% - 2mm, box(width: 4mm, height: 100%, letter(part))) }
    }
    place(left + top, rect(width: 100%, height: 100%, stroke: 0.6pt + soft))
    place(left + top, line(start: (50%, 0mm), end: (50%, 5mm), stroke: 2.4pt + white))
    place(left + top, line(start: (50%, -1.2mm), end: (50%, 6.2mm), stroke: 1.2pt + black))
  }))
  block(below: 0.7em, sticky: true, text(style: "italic", fill: soft, one.title))
  block(sticky: true, one.legend.map(grade => box(inset: (right: 3mm), grid(
    columns: 2, column-gutter: 1.2mm, align: horizon,
    box(width: 4mm, height: 4mm, fill: rgb(grade.fill), stroke: 0.4pt + soft, letter(grade)), grade.name,
  ))).join(" "))
  grid(
    columns: (6cm, 1fr), column-gutter: 3mm, row-gutter: 2.4mm, align: horizon,
    grid.header([], align(center, one.half)),
    ..one.bars.map(bar => (grid.cell(breakable: false, bar.name), stacked(bar.segments))).flatten(),
  )
})

#let signature-places(one) = block(breakable: one.places.len() > 12 or one.places.any(who => who.name.len() >= longest-whole), width: 100%, {
  set par(justify: false, leading: 0.5em)
  grid(
    columns: (1fr,) * if compact { calc.clamp(one.places.len(), 2, 3) } else { 2 },
    column-gutter: 5mm,
    row-gutter: 4mm,
    stroke: hair,
    inset: 2.5mm,
    ..one.places.map(who => {
      text(weight: "bold", who.name)
      linebreak()
      text(size: 9pt, fill: soft, who.role)
      if who.state != "" { linebreak(); text(size: 9pt, fill: soft, who.state) }
      v(11mm)
    }),
  )
})

#let step-list(items) = {
  set par(justify: false)
  block(above: 0.8em, below: 1.2em, enum(spacing: 0.75em, ..items.map(item => enum.item({
    breaking(item.text)
    if item.command != "" {
      linebreak()
      text(font: "DejaVu Sans Mono", size: 7pt, hyphenate: false, item.command.split(" ").map(box).join(" "))
    }
  }))))
}

#let minor-heading(words) = {
  show heading: it => block(above: 1.1em, below: 0.6em, width: 100%, inset: (bottom: 0.2em), stroke: (bottom: hair), sticky: true, text(size: 11.5pt, it.body))
  heading(level: 1, words)
}

// Chapters are listed by their running heads, since several may have one title.
#let contents(one) = block(width: 100%, below: 1.6em, breakable: data.chapters.len() > 30 or data.chapters.any(each => each.header.len() > 100), {
  minor-heading(one.title)
  set text(size: 9.5pt, number-type: "lining", hyphenate: false)
  set par(justify: false)
  context for chapter in query(<chapter>) {
    let dots = box(width: 1fr, inset: (x: 1mm), repeat(gap: 0.3em, text(fill: soft, ".")))
    block(spacing: 0.65em, link(chapter.location(), chapter.value) + dots + str(chapter.location().page()))
  }
})

#let set-block(one) = breaking({
  if one.type == "table" { data-table(one) }
  else if one.type == "form" { form-table(one) }
  else if one.type == "panels" {
    grid(
      columns: (1fr, 1fr, 1fr),
      column-gutter: 6mm,
      row-gutter: 5mm,
      ..one.tables.map(inner => data-table(inner, size: 8.5pt)),
    )
  }
  else if one.type == "paragraph" { block(width: 100%, below: 1.1em, sticky: one.leads, par(one.text)) }
  else if one.type == "section" { heading(level: 2, one.text) }
  else if one.type == "heading" { minor-heading(one.text) }
  else if one.type == "contents" { contents(one) }
  else if one.type == "strong" { block(width: 100%, above: 1.4em, below: 1.1em, par(justify: false, strong(one.text))) }
  else if one.type == "quote" { block(width: 100%, below: 1.1em, inset: (left: 4mm), outset: (y: 0.55em), stroke: (left: 2pt + rgb(data.colours.track)), par(one.text)) }
  else if one.type == "note" { block(width: 100%, below: 1.2em, sticky: true, text(size: 9.5pt, fill: soft, one.text)) }
  else if one.type == "warning" { block(width: 100%, stroke: 1pt + warn, inset: 3mm, above: 1.2em, below: 1.2em, text(fill: warn, par(justify: false, one.text))) }
  else if one.type == "bars" { bar-chart(one) }
  else if one.type == "seats" { seat-chart(one) }
  else if one.type == "profiles" { profile-chart(one) }
  else if one.type == "space" {
    block(breakable: false, width: 100%, for _ in range(one.lines) { v(8mm); pdf.artifact(line(length: 100%, stroke: (paint: luma(55%), thickness: 0.6pt, dash: "dotted"))) })
  }
  else if one.type == "signatures" { signature-places(one) }
})
#let set-blocks(list) = for (place, one) in list.enumerate() {
  one.insert("leads", place + 1 < list.len() and list.at(place + 1).type != "note") // a text stays with what it introduces
  if one.type == "items" { step-list(one.items) } else { set-block(one) }
}

#let small-caps-line(body) = align(center, block(below: 0.8em, text(size: 10pt, fill: soft, tracking: 0.06em, breaking(smallcaps(body)))))

#show heading: breaking
#show title: breaking

#let first-page() = {
  if data.event != data.election { small-caps-line(data.event) }
  align(center, block(below: 1.1em, title(text(size: 21pt, hyphenate: false, data.title))))
  align(center, breaking(data.election))
  v(0.3em)
  line(length: 100%, stroke: rule)
  v(-0.75em)
  line(length: 100%, stroke: 0.4pt)
  if data.stamp != "" {
    block(width: 100%, stroke: 1pt + warn, inset: 3mm, above: 1.2em, below: 1.2em, {
      set text(fill: warn)
      text(weight: "bold", data.cautionTitle + " – " + data.stamp)
      for sentence in data.cautions { parbreak(); par(sentence) }
    })
  }
  set-blocks(data.lead)
}

#if part in (none, "front") { first-page() }

#for chapter in data.chapters {
  if part == none { pagebreak() }
  // If a table stood alone on its pages, typst would apply its styles to their headers.
  if part == "continued" { place[] } else { small-caps-line(chapter.kind) }
  [#metadata(chapter.header) <chapter>]
  if part != "continued" {
    heading(level: 1, chapter.title)
    for line in chapter.subtitle { align(center, block(above: 0.5em, below: 0.5em, breaking(line))) }
    v(0.9em)
  }
  set-blocks(chapter.lead)
  for section in chapter.sections {
    heading(level: 2, section.title)
    set-blocks(section.blocks)
  }
}

#if part == "footers" {
  for number in data.numbers { page(header: none, foreground: none, footer: footer(number, data.pages))[#metadata(none)<end>] }
} else if part != none [#metadata(none)<end>]
