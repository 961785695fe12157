//! The `words!` macro: an enum with one fixed word for each variant, and a parser for these words.

#[doc(hidden)]
#[macro_export]
macro_rules! words {
    ($($(#[$doc:meta])* $vis:vis $name:ident { $($(#[$variant_doc:meta])* $word:ident $text:literal,)* })*) => {$(
        $(#[$doc])*
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
        $vis enum $name { $($(#[$variant_doc])* $word,)* }

        impl $name {
            /// In the order of declaration.
            $vis const ALL: [Self; [$($text),*].len()] = [$(Self::$word),*];

            /// The word used in files.
            $vis const fn as_str(self) -> &'static str {
                match self { $(Self::$word => $text,)* }
            }

            $vis fn parse(word: &str) -> Option<Self> {
                Self::ALL.into_iter().find(|one| one.as_str() == word)
            }
        }

        impl ::core::fmt::Display for $name {
            fn fmt(&self, f: &mut ::core::fmt::Formatter<'_>) -> ::core::fmt::Result {
                f.pad(self.as_str())
            }
        }
    )*};
}
