//! Tables as text with aligned columns.

use std::ops::Range;

use unicode_width::UnicodeWidthStr;

/// A table with headings and aligned columns.
#[must_use]
pub fn columns<const N: usize>(headings: [&str; N], rows: impl IntoIterator<Item = [String; N]>) -> String {
    let mut all = Vec::new();
    for row in rows {
        all.push(Vec::from(row));
    }
    aligned(&headings, &all, 0..0)
}

/// A table without those columns that are empty in all rows.
#[must_use]
pub fn filled_columns(headings: &[&str], rows: &[Vec<String>]) -> String {
    let (mut headings, mut rows) = (headings.to_vec(), rows.to_vec());
    for column in (0..headings.len()).rev() {
        if rows.iter().all(|row| row[column].is_empty()) {
            headings.remove(column);
            rows.iter_mut().for_each(|row| drop(row.remove(column)));
        }
    }
    aligned(&headings, &rows, 0..0)
}

/// A table in which the columns `right` are aligned at their ends. A cell may have several lines.
#[must_use]
pub fn aligned(headings: &[&str], rows: &[Vec<String>], right: Range<usize>) -> String {
    let mut lines = vec![headings.to_vec()];
    for row in rows {
        let first = lines.len();
        for (column, cell) in row.iter().enumerate() {
            for (line, text) in (first..).zip(cell.split('\n')) {
                lines.resize(lines.len().max(line + 1), vec![""; headings.len()]);
                lines[line][column] = text;
            }
        }
    }
    let mut texts = vec![String::new(); lines.len()];
    for column in 0..headings.len() {
        let width = lines.iter().map(|line| line[column].width()).fold(1, usize::max);
        for (text, line) in texts.iter_mut().zip(&lines) {
            let (cell, fill) = (line[column], " ".repeat(width - line[column].width()));
            *text +=
                &if right.contains(&column) { format!(" {fill}{cell} ") } else { format!(" {cell}{fill} ") };
        }
    }
    texts.iter_mut().for_each(|text| text.truncate(text.trim_end().len()));
    texts.join("\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn wide_characters_and_line_breaks_keep_the_columns_aligned() {
        let rows = [["日本", "7", "a\nb"], ["é", "100", ""]].map(|row| row.map(str::to_owned).to_vec());
        let expected = [" name    n  note", " 日本    7  a", "            b", " é     100"];
        assert_eq!(aligned(&["name", "n", "note"], &rows, 1..2), expected.join("\n"));
    }
}
