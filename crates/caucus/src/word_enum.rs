//! The `words!` macro: an enum with one fixed word for each variant, and a parser for these words.

#[doc(hidden)]
#[macro_export]
macro_rules! words {
    ($($(#[$doc:meta])* $vis:vis $name:ident { $($(#[$variant_doc:meta])* $word:ident $text:literal,)* }
        // Words that came after a release. They are not in `ALL`, whose length is part of its type.
        $(+ { $($(#[$later_doc:meta])* $later:ident $later_text:literal,)* })?)*) => {$(
        $(#[$doc])*
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
        $vis enum $name { $($(#[$variant_doc])* $word,)* $($($(#[$later_doc])* $later,)*)? }

        impl $name {
            /// Those of the first release that had this type, in order.
            $vis const ALL: [Self; [$($text),*].len()] = [$(Self::$word),*];

            /// The word used in files.
            $vis const fn as_str(self) -> &'static str {
                match self { $(Self::$word => $text,)* $($(Self::$later => $later_text,)*)? }
            }

            /// Reads the word.
            $vis fn parse(word: &str) -> Option<Self> {
                [$(Self::$word,)* $($(Self::$later,)*)?].into_iter().find(|one| one.as_str() == word)
            }
        }

        impl ::core::fmt::Display for $name {
            fn fmt(&self, f: &mut ::core::fmt::Formatter<'_>) -> ::core::fmt::Result {
                f.pad(self.as_str())
            }
        }
    )*};
}
