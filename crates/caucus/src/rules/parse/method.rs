//! Reading the lines that say how a count is won.

use super::optional;
use crate::column::ColumnId;
use crate::form::Form;
use crate::line_reader::{LineError, Lines};
use crate::quantity::parse_number;
use crate::rules::{Base, Method, RequiredShare, Share};

/// The method above the groups of a file without contests. An award can only be partial.
pub(super) fn read_top_level(
    lines: &mut Lines<'_>,
    form: &Form,
    has_award: bool,
) -> Result<Method, LineError> {
    if has_award {
        return Ok(Method::default().with_partial_count(take_partial(lines)));
    }
    let method = read(lines, form)?;
    if method != Method::default() && lines.peek_after("contest").is_some() {
        return Err(lines.error("write `seats`, `needs` and `partial` below their `contest` line"));
    }
    Ok(method)
}

/// Reads the `seats`, `marks`, `needs` and `partial` lines that come next.
pub(super) fn read(lines: &mut Lines<'_>, form: &Form) -> Result<Method, LineError> {
    let first_line = lines.number();
    let number = |text: &str| u8::try_from(parse_number(text)?).ok();
    let seats = optional(lines, "seats", "a number from 2 to 64", |text| {
        number(text).filter(|seats| *seats > 1)
    })?;
    let seats = seats.unwrap_or(1);
    let marks = optional(lines, "marks", "a number below that of the seats", |text| {
        number(text).filter(|marks| *marks < seats)
    })?;
    let what = "`more-than` or `at-least`, a share, `of`, and `votes` or a number of the room";
    let threshold = optional(lines, "needs", what, |text| parse_threshold(text, form))?;
    let method = Method::new(seats, marks.unwrap_or(seats), threshold);
    let method = method.map_err(|what| LineError::new(first_line, what))?;
    Ok(method.with_partial_count(take_partial(lines)))
}

fn take_partial(lines: &mut Lines<'_>) -> bool {
    let is_next = lines.peek() == Some("partial");
    if is_next {
        lines.advance();
    }
    is_next
}

fn parse_threshold(text: &str, form: &Form) -> Option<RequiredShare> {
    let (share, base) = text.split_once(" of ")?;
    let column = |text| {
        let mut columns = form.precinct_columns.iter().chain(&form.contest_columns);
        ColumnId::parse(text).filter(|id| columns.any(|it| it.id == *id))
    };
    let base = match base.split_once(" - ") {
        None if base == "votes" => Base::Votes,
        None => Base::Room(column(base)?, None),
        Some((gross, minus)) if gross != minus => Base::Room(column(gross)?, Some(column(minus)?)),
        Some(_) => return None,
    };
    parse_bound(share, base)
}

/// Reads `at-least 2/3` or `more-than 1/2`.
pub(super) fn parse_bound(text: &str, base: Base) -> Option<RequiredShare> {
    let (bound, share) = text.split_once(' ')?;
    let is_inclusive = match bound {
        "at-least" => true,
        "more-than" => false,
        _ => return None,
    };
    RequiredShare::new(is_inclusive, Share::parse(share)?, base)
}
